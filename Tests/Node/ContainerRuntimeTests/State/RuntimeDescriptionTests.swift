import CRI
import Kubelet
import Testing

@testable import ContainerRuntime

@Suite struct RuntimeDescriptionTests {
  @Test(arguments: [true, false])
  func `a runtime with the systemd driver is not ready`(usesSystemd: Bool) {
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
    #expect((shown.status(status).runtimeProblem != nil) == usesSystemd)
    #expect((told.status(status).runtimeProblem != nil) == usesSystemd)
  }

  @Test(arguments: [
    ("containerd", "SystemdCgroup"), ("cri-o", "conmon_cgroup"), ("other", "its cgroup driver"),
  ])
  func `the remedy fits the runtime`(name: String, remedy: String) {
    var runtime = RuntimeDescription()
    (runtime.name, runtime.usesSystemdCgroups) = (name, true)

    #expect(runtime.incompatibility?.contains(remedy) == true)
  }
}
