internal import CRI
internal import KubeObject
internal import Kubelet

/// What a runtime says about itself and does not change while it runs.
struct RuntimeDescription: Sendable {
  var name = ""
  var version = ""
  var sandboxImage: String?
  var usesSystemdCgroups = false

  init() {}

  /// Runtimes before `RuntimeConfig` (KEP-4033) may show their configuration in a verbose status, as containerd does.
  init(_ version: CRIVersionResponse, _ status: CRIStatusResponse, _ config: CRIRuntimeConfigResponse?) {
    name = version.runtimeName
    self.version = version.runtimeVersion
    let shown = status.info["config"].flatMap { try? JSONTape(Array($0.utf8)).root.value }
    sandboxImage = shown?["sandboxImage"]?.string
    if let config, config.hasLinux {
      usesSystemdCgroups = config.linux.cgroupDriver == .systemd
    } else if let containerd = shown?["containerd"], let runtime = containerd["defaultRuntimeName"]?.string {
      usesSystemdCgroups = containerd["runtimes"]?[runtime]?["options"]?["SystemdCgroup"]?.bool == true
    }
  }

  /// Why no pod can be started on this runtime.
  var incompatibility: String? {
    guard usesSystemdCgroups else { return nil }
    let remedy =
      switch name {
      case "containerd":
        "Set SystemdCgroup = false in the options of its runtime (usually in /etc/containerd/config.toml)"
      case "cri-o":
        #"Set cgroup_manager = "cgroupfs" and conmon_cgroup = "pod" in [crio.runtime] of a file in /etc/crio/crio.conf.d"#
      default: "Set its cgroup driver to cgroupfs"
      }
    return
      "\(name) uses the systemd cgroup driver, but this kubelet has only cgroupfs. \(remedy) and restart it"
  }

  func status(_ response: CRIStatusResponse) -> RuntimeStatus {
    func problem(_ type: String) -> String? {
      guard let condition = response.status.conditions.first(where: { $0.type == type }) else {
        return "\(type) is not reported"
      }
      return condition.status ? nil : "\(type)=false reason:\(condition.reason) message:\(condition.message)"
    }
    var status = RuntimeStatus(
      name: name, version: version, runtimeProblem: incompatibility ?? problem("RuntimeReady"),
      networkProblem: problem("NetworkReady"))
    status.handlers = response.runtimeHandlers.sorted { $0.name < $1.name }.map {
      RuntimeStatus.Handler(
        name: $0.name, supportsRecursiveReadOnlyMounts: $0.features.recursiveReadOnlyMounts)
    }
    status.supportsSupplementalGroupsPolicy = response.features.supplementalGroupsPolicy
    return status
  }
}
