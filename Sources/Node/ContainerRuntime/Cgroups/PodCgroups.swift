internal import KubeHelpers
internal import KubeObject
internal import Kubelet
internal import Programs

/// The cgroups of all pods, of the QoS classes and of each pod. The runtime creates those of containers.
///
/// The file system is the only state, so a restart loses nothing. A pod keeps the driver under which its sandbox
/// has started, even if the runtime has been given the other since.
struct PodCgroups: Sendable {
  let tree: CgroupTree
  let root: String
  var callSystemd: @Sendable ([String]) async throws -> Void = { call in
    let manager = [
      "org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager",
    ]
    try await Program("busctl").run(["call", "--"] + manager + call)
  }
  private let metrics: RuntimeMetrics?
  /// A sum of weights must be written before the next one is taken.
  private let weighing = ConcurrencyLimit(perOwner: 1)

  init(tree: CgroupTree, root: String, metrics: RuntimeMetrics? = nil) {
    self.metrics = metrics
    self.tree = tree
    self.root = root
  }

  /// Creates the cgroups of the classes, and limits all pods together.
  func prepare(_ driver: CgroupDriver, allocatable: [String: Quantity], reservedPIDs: Int = 0) async throws {
    let all = driver.path(root: root, .guaranteed)
    for ancestor in all.split(separator: "/").compactMap({ Slice(cgroup: String($0)) })
    where driver == .systemd {
      try? await callSystemd(ancestor.start(nil, isV2: tree.isV2))
    }
    if !allocatable.isEmpty {
      var limits = CgroupLimits(cpuRequest: allocatable["cpu"], memoryLimit: allocatable["memory"])
      if reservedPIDs > 0 {
        limits.processes = try await Files.work {
          MachineInfo.processes().map { max($0.limit - reservedPIDs, 0) }
        }
      }
      try await set(all, to: limits)
    }
    try await set(driver.path(root: root, .bestEffort), to: CgroupLimits())
    try await weigh(driver.path(root: root, .burstable))
  }

  /// Creates the pod's cgroup if it is missing, and sets its limits. With `onlyRaising`, a limit of CPU or memory
  /// that is higher now stays.
  func update(_ cgroup: String, to limits: CgroupLimits, onlyRaising: Bool = false) async throws {
    try await set(cgroup, to: onlyRaising ? Files.work { tree.raising(limits, in: cgroup) } : limits)
    try await weighClass(of: cgroup)
  }

  /// It blocks.
  func find(podUID: String) -> String? { candidates(podUID).first(where: tree.exists) }

  /// It blocks. Nil if the pod has no cgroup.
  func driver(ofPod uid: String) -> CgroupDriver? {
    find(podUID: uid).map { Slice(cgroup: $0) == nil ? .cgroupfs : .systemd }
  }

  func remove(podUID: String) async throws {
    let start = ContinuousClock.now
    let found = try await Files.work { candidates(podUID).filter(tree.exists) }
    for slice in found.compactMap(Slice.init) { try await callSystemd(slice.stop) }
    // With v1, an earlier attempt may have left a cgroup in only some of the hierarchies.
    try await Files.work { for cgroup in candidates(podUID) { try tree.remove(cgroup) } }
    if !found.isEmpty { metrics?.recordCgroupChange("destroy", since: start) }
    for cgroup in found { try await weighClass(of: cgroup) }
  }

  /// The files are written for a slice too: systemd applies properties only later, and knows no huge pages.
  private func set(_ cgroup: String, to wanted: CgroupLimits) async throws {
    let start = ContinuousClock.now
    let exists = try await Files.work { tree.exists(cgroup) }
    defer { metrics?.recordCgroupChange(exists ? "update" : "create", since: start) }
    let slice = Slice(cgroup: cgroup)
    let limits = slice == nil ? wanted : Slice.rounded(wanted)
    if let slice {
      let isStarted = exists ? false : await (try? callSystemd(slice.start(limits, isV2: tree.isV2))) != nil
      if !isStarted { try await callSystemd(slice.update(limits, isV2: tree.isV2)) }
    }
    try await Files.work {
      try tree.create(cgroup)
      try tree.apply(limits, to: cgroup)
    }
  }

  private func weighClass(of cgroup: String) async throws {
    let classes = CgroupDriver.allCases.map { $0.path(root: root, .burstable) }
    if let burstable = classes.first(where: { cgroup.hasPrefix($0 + "/") }) { try await weigh(burstable) }
  }

  /// Gives the class as much weight as its pods have together.
  private func weigh(_ cgroup: String) async throws {
    try await weighing.run(for: cgroup) {
      var limits = CgroupLimits()
      limits.cpuShares = try await Files.work { tree.sharesOfChildren(of: cgroup) }
      try await set(cgroup, to: limits)
    }
  }

  /// Of an orphan, the class is not known.
  private func candidates(_ podUID: String) -> [String] {
    CgroupDriver.allCases.flatMap { driver in
      [QualityOfService.burstable, .bestEffort, .guaranteed].map {
        driver.path(root: root, $0, podUID: podUID)
      }
    }
  }
}
