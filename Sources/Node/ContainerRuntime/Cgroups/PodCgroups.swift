internal import KubeHelpers
internal import KubeObject
internal import Kubelet

/// The cgroups of all pods, of the QoS classes and of each pod, laid out as upstream's cgroupfs driver does. The
/// runtime creates those of containers. The file system is the only state, so a restart loses nothing. All methods block.
struct PodCgroups: Sendable {
  let tree: CgroupTree
  let root: String

  static func path(root: String, _ quality: QualityOfService, podUID: String? = nil) -> String {
    var names = root.split(separator: "/").map(String.init) + ["kubepods"]
    if quality != .guaranteed { names.append(quality.rawValue.lowercased()) }
    if let podUID { names.append("pod" + podUID) }
    return "/" + names.joined(separator: "/")
  }

  /// Creates the cgroups of the classes, and limits all pods together.
  func prepare(allocatable: [String: Quantity], reservedPIDs: Int = 0) throws(RuntimeFailure) {
    try tree.create(path(.burstable))
    try tree.create(path(.bestEffort))
    if !allocatable.isEmpty {
      var limits = CgroupLimits(cpuRequest: allocatable["cpu"], memoryLimit: allocatable["memory"])
      if reservedPIDs > 0 {
        limits.processes = MachineInfo.processes().map { max($0.limit - reservedPIDs, 0) }
      }
      try tree.apply(limits, to: path(.guaranteed))
    }
    try tree.apply(CgroupLimits(), to: path(.bestEffort))
    try tree.sumWeights(of: path(.burstable))
  }

  /// Creates the pod's cgroup if it is missing, and sets its limits.
  func update(_ cgroup: String, to limits: CgroupLimits, onlyRaising: Bool = false) throws(RuntimeFailure) {
    try tree.create(cgroup)
    try tree.apply(limits, to: cgroup, onlyRaising: onlyRaising)
    if cgroup.hasPrefix(path(.burstable)) { try tree.sumWeights(of: path(.burstable)) }
  }

  func find(podUID: String) -> String? { candidates(podUID).first(where: tree.exists) }

  func remove(podUID: String) throws(RuntimeFailure) {
    let wasBurstable = tree.exists(path(.burstable, podUID: podUID))
    for cgroup in candidates(podUID) { try tree.remove(cgroup) }
    if wasBurstable { try tree.sumWeights(of: path(.burstable)) }
  }

  /// Of an orphan, the class is not known.
  private func candidates(_ podUID: String) -> [String] {
    [QualityOfService.burstable, .bestEffort, .guaranteed].map { path($0, podUID: podUID) }
  }

  private func path(_ quality: QualityOfService, podUID: String? = nil) -> String {
    Self.path(root: root, quality, podUID: podUID)
  }
}
