internal import CRI
internal import KubeObject
internal import Kubelet

/// What a runtime says about itself and does not change while it runs.
struct RuntimeDescription: Sendable {
  var name = ""
  var version = ""
  var sandboxImage: String?
  /// Nil if it does not say.
  var cgroupDriver: CgroupDriver?
  /// It drops a container's CDI devices without a word.
  var ignoresCDI = false
  /// What the kubelet does not use, even if the runtime has it.
  var disabledGates: Set<FeatureGate> = []

  init() {}

  /// Runtimes before `RuntimeConfig` (KEP-4033) may show their configuration in a verbose status, as containerd does.
  init(_ version: CRIVersionResponse, _ status: CRIStatusResponse, _ config: CRIRuntimeConfigResponse?) {
    name = version.runtimeName
    self.version = version.runtimeVersion
    let shown = status.info["config"].flatMap { try? JSONTape(Array($0.utf8)).root.value }
    sandboxImage = shown?["sandboxImage"]?.string
    // containerd 1.6 lacks the setting, and from 2.0 on it is on by default.
    ignoresCDI = name == "containerd" && !(shown?["enableCDI"]?.bool ?? (release.first != 1))
    if let config, config.hasLinux {
      cgroupDriver = config.linux.cgroupDriver == .systemd ? .systemd : .cgroupfs
    } else if let containerd = shown?["containerd"], let runtime = containerd["defaultRuntimeName"]?.string {
      let usesSystemd = containerd["runtimes"]?[runtime]?["options"]?["SystemdCgroup"]?.bool == true
      cgroupDriver = usesSystemd ? .systemd : .cgroupfs
    }
  }

  /// The major and the minor version.
  private var release: [Int] { version.split { !$0.isNumber }.prefix(2).compactMap { Int($0) } }

  /// CRI has no feature for image volumes, and a runtime that lacks them ignores the fields. So its version decides.
  func imageVolumeProblem(withSubPath: Bool) -> String? {
    if disabledGates.contains(.imageVolume) { return "the feature gate ImageVolume is off on this node" }
    let releases = [
      "containerd": withSubPath ? [2, 2] : [2, 1], "cri-o": withSubPath ? [1, 33] : [1, 31],
    ]
    guard let first = releases[name], release.lexicographicallyPrecedes(first) else { return nil }
    return
      "image volumes\(withSubPath ? " with a subPath" : "") need \(name) \(first[0]).\(first[1]) or later, "
      + "and this node has \(version)"
  }

  func status(_ response: CRIStatusResponse) -> RuntimeStatus {
    func problem(_ type: String) -> String? {
      guard let condition = response.status.conditions.first(where: { $0.type == type }) else {
        return "\(type) is not reported"
      }
      return condition.status ? nil : "\(type)=false reason:\(condition.reason) message:\(condition.message)"
    }
    var status = RuntimeStatus(
      name: name, version: version, runtimeProblem: problem("RuntimeReady"),
      networkProblem: problem("NetworkReady"))
    status.handlers = response.runtimeHandlers.sorted { $0.name < $1.name }.map {
      RuntimeStatus.Handler(
        name: $0.name, supportsRecursiveReadOnlyMounts: $0.features.recursiveReadOnlyMounts,
        supportsUserNamespaces: $0.features.userNamespaces && !disabledGates.contains(.userNamespaces))
    }
    status.supportsSupplementalGroupsPolicy = response.features.supplementalGroupsPolicy
    return status
  }
}
