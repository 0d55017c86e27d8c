import CRI
import Kubelet
import Testing

@testable import ContainerRuntime

@Suite struct RuntimeDescriptionTests {
  @Test(arguments: [true, false])
  func `a runtime tells or shows its cgroup driver`(usesSystemd: Bool) {
    var status = CRIStatusResponse()
    status.status.conditions = [.init()]
    status.status.conditions[0].type = "RuntimeReady"
    status.status.conditions[0].status = true
    status.info["config"] = """
      {"sandboxImage": "pause", "containerd": {"defaultRuntimeName": "runc",
       "runtimes": {"runc": {"options": {"SystemdCgroup": \(usesSystemd)}}}}}
      """
    var config = CRIRuntimeConfigResponse()
    config.linux.cgroupDriver = usesSystemd ? .systemd : .cgroupfs

    let shown = RuntimeDescription(CRIVersionResponse(), status, nil)
    let told = RuntimeDescription(CRIVersionResponse(), CRIStatusResponse(), config)

    #expect(shown.sandboxImage == "pause")
    #expect(
      shown.cgroupDriver == (usesSystemd ? .systemd : .cgroupfs) && told.cgroupDriver == shown.cgroupDriver)
    #expect(shown.status(status).runtimeProblem == nil)
  }

  @Test func `a runtime that does not say leaves the driver to the configuration`() {
    #expect(RuntimeDescription(CRIVersionResponse(), CRIStatusResponse(), nil).cgroupDriver == nil)
  }
}
