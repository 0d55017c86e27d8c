internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The node's shortages of memory, disk and process IDs, and the conditions that tell of them.
struct NodePressure: Sendable {
  enum Condition: String, CaseIterable, Sendable {
    case memory = "MemoryPressure"
    case disk = "DiskPressure"
    case processes = "PIDPressure"
  }

  struct Shortage: Sendable {
    var signal: EvictionThreshold.Signal
    var threshold: Int
    var available: Int
    var isHard: Bool
  }

  /// Nil before the first measurement.
  private(set) var conditions: [Condition]?
  private var lastSeen: [Condition: Duration] = [:]
  /// Since when each threshold has been met, by its index in the settings.
  private var metSince: [Int: Duration] = [:]
  /// The thresholds whose minimum reclaim applies.
  private var reclaiming: Set<Int> = []

  /// Returns the shortages that have outlasted their grace periods, the most urgent first.
  mutating func observe(
    _ usage: ResourceUsage, _ settings: Kubelet.Settings, allocatableMemory: Int?, at uptime: Duration
  ) -> [Shortage] {
    var shortages: [Shortage] = []
    let earlier = exchange(&metSince, with: [:])
    for (index, threshold) in settings.evictionThresholds.enumerated() {
      let signal = threshold.signal
      guard let (measured, capacity) = signal.measure(in: usage), capacity > 0 else { continue }
      var available = measured
      let value = threshold.value(capacity: capacity)
      // The pods together are also short of memory when they use more than is allocatable.
      let isHard = threshold.gracePeriod == .zero
      if signal == .memory, isHard, let allocatableMemory {
        let used = usage.pods.map(\.workingSetBytes).clampedSum
        available = min(available, [allocatableMemory, -max(used, 0), value].clampedSum)
      }
      let since = earlier[index] ?? uptime
      let isDue = uptime - since >= threshold.gracePeriod
      let margin = reclaiming.remove(index) == nil ? nil : threshold.minimumReclaim?.value(capacity: capacity)
      guard available < [value, margin ?? 0].clampedSum else { continue }
      (metSince[index], lastSeen[signal.condition]) = (since, uptime)
      guard isDue else { continue }
      reclaiming.insert(index)
      shortages.append(
        Shortage(signal: signal, threshold: value, available: max(available, 0), isHard: isHard))
    }
    conditions = Condition.allCases.filter { condition in
      lastSeen[condition].map { uptime - $0 <= settings.pressureTransitionPeriod } ?? false
    }
    let ordered = EvictionThreshold.Signal.allCases.flatMap { signal in
      shortages.filter { $0.signal == signal }
    }
    return ordered.filter(\.isHard) + ordered.filter { !$0.isHard }
  }

  /// Why a new pod is turned away, if it is.
  func obstacle(to pod: Pod) -> PodWorker.Failure? {
    guard let conditions, !conditions.isEmpty, !pod.isCritical else { return nil }
    // The deletion of a volume may be what ends the shortage.
    if LocalPathPod.job(of: pod) == .delete { return nil }
    if conditions == [.memory] {
      let taint = Taint.with { ($0.key, $0.effect) = ("node.kubernetes.io/memory-pressure", .noSchedule) }
      let isTolerated = pod.spec.tolerations.firstUntolerated(of: [taint], effects: [.noSchedule]) == nil
      if isTolerated || pod.qualityOfService != .bestEffort { return nil }
    }
    let names = conditions.map(\.rawValue).joined(separator: " ")
    return .init(reason: PodWorker.Failure.evicted, message: "The node had condition: [\(names)]. ")
  }
}

extension EvictionThreshold.Signal {
  var condition: NodePressure.Condition {
    self == .memory ? .memory : self == .processes ? .processes : .disk
  }

  var isOfImageFileSystem: Bool { self == .imageBytes || self == .imageInodes }

  /// How messages name what is short.
  var resource: String {
    switch self {
    case .memory: "memory"
    case .nodeBytes, .imageBytes: "ephemeral-storage"
    case .nodeInodes, .imageInodes: "inodes"
    case .processes: "pids"
    }
  }

  fileprivate func measure(in usage: ResourceUsage) -> (available: Int, capacity: Int)? {
    switch self {
    case .memory:
      guard let memory = usage.memory, let available = memory.availableBytes else { return nil }
      return (available, [available, memory.workingSetBytes].clampedSum)
    case .nodeBytes: return usage.nodeFileSystem.map { ($0.availableBytes, $0.capacityBytes) }
    case .nodeInodes: return usage.nodeFileSystem.map { ($0.inodesFree, $0.inodes) }
    case .imageBytes: return usage.imageFileSystem.map { ($0.availableBytes, $0.capacityBytes) }
    case .imageInodes: return usage.imageFileSystem.map { ($0.inodesFree, $0.inodes) }
    case .processes: return usage.processes.map { ([$0.limit, -max($0.count, 0)].clampedSum, $0.limit) }
    }
  }
}

extension [Int] {
  /// Measurements come from outside, so their sum must not overflow.
  var clampedSum: Int { Int(clamping: reduce(0) { $0 + Int128($1) }) }
}
