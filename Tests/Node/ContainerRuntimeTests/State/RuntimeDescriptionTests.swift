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

  @Test(arguments: [
    ("1.6.20", "{}", true), ("v1.7.24", #"{"enableCDI": false}"#, true),
    ("v1.7.24", #"{"enableCDI": true}"#, false), ("v2.2.7", "{}", false), ("v10.0.0", "{}", false),
  ])
  func `containerd is known to ignore CDI devices`(release: String, config: String, ignores: Bool) {
    var (version, status) = (CRIVersionResponse(), CRIStatusResponse())
    (version.runtimeName, version.runtimeVersion, status.info) = ("containerd", release, ["config": config])

    #expect(RuntimeDescription(version, status, nil).ignoresCDI == ignores)
  }
}
