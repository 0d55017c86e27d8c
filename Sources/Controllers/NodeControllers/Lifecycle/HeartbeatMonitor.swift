internal import PlantedBugs

/// Decides which nodes have stopped sending heartbeats, without blaming them for faults of the control plane.
///
/// All times are this process's uptime. A node is overdue after half of its grace period. From then on the API
/// server is probed, and the second half counts only time in which it answered. A node whose whole grace period
/// has passed is a suspect, and is silent only once a live read of its Lease has confirmed that.
///
/// A heartbeat costs one dictionary update. The table is scanned a few times a second at most.
struct HeartbeatMonitor: Sendable {
  static let probeInterval = Duration.milliseconds(250)
  /// A longer time between two answers means that the control plane was away, or this process was paused.
  static let maxResponseGap = Duration.seconds(1)
  /// The time that kubelets get to find a control plane that has come back.
  static let recoveryPeriod = Duration.seconds(10)

  enum State: Equatable {
    case alive
    /// Holds the value of `answeredTime` at which the node became overdue.
    case overdue(since: Duration)
    case suspect
    case silent
  }

  private struct Entry {
    var gracePeriod: Duration
    var lastHeard: Duration
    var isExempt: Bool
    var state = State.alive

    var overdueAt: Duration { lastHeard + gracePeriod / 2 }
  }

  private var entries: [String: Entry] = [:]
  /// A clock that runs only while probes are answered.
  private var answeredTime = Duration.zero
  /// Nil while no node is overdue.
  private var lastAnswer: Duration?
  private var lastProbeFailed = false
  /// The last sign that heartbeats could not get through: a failed or slow probe, or most nodes overdue at once.
  private var lastDisturbance: Duration?
  /// The last time at which most nodes were overdue or silent.
  private var lastMassSilence: Duration?
  private var isMassSilence = false

  func state(of node: String) -> State? { entries[node]?.state }

  /// The last time at which most nodes were silent, unless that is over and this node was heard afterwards.
  func lastMassSilence(affecting node: String) -> Duration? {
    lastMassSilence.flatMap { isMassSilence || (entries[node]?.lastHeard ?? $0) <= $0 ? $0 : nil }
  }

  /// The time at which the node becomes overdue, if it is alive.
  func overdueTime(of node: String) -> Duration? {
    entries[node].flatMap { $0.state == .alive ? $0.overdueAt : nil }
  }

  /// Starts to monitor a node with a whole grace period, or changes the settings of one.
  /// An exempt node does not count towards `lastMassSilence`.
  mutating func track(_ node: String, gracePeriod: Duration, isExempt: Bool, at uptime: Duration) {
    var entry = entries[node] ?? Entry(gracePeriod: gracePeriod, lastHeard: uptime, isExempt: isExempt)
    entry.gracePeriod = gracePeriod
    entry.isExempt = isExempt
    entries[node] = entry
  }

  mutating func forget(_ node: String) { entries[node] = nil }

  mutating func heard(from node: String, at uptime: Duration) {
    guard let index = entries.index(forKey: node) else { return }
    entries.values[index].lastHeard = uptime
    entries.values[index].state = .alive
  }

  /// What the monitor needs next.
  enum Need: Equatable {
    /// A live read of any object. The name is that of an overdue node.
    case probe(String)
    case scan(at: Duration)
    case nothing
  }

  /// Finds the nodes that have become overdue.
  mutating func scan(at uptime: Duration) -> Need {
    var firstOverdue: String?
    var nextScan: Duration?
    var (alive, late, counted, countedAlive) = (0, 0, 0, 0)
    var index = entries.startIndex
    while index != entries.endIndex {
      defer { entries.formIndex(after: &index) }
      var entry = entries.values[index]
      if entry.state == .alive && uptime >= entry.overdueAt {
        entry.state = .overdue(since: answeredTime)
        entries.values[index] = entry
      }
      if !entry.isExempt { counted += 1 }
      switch entry.state {
      case .alive:
        alive += 1
        if !entry.isExempt { countedAlive += 1 }
        nextScan = min(nextScan ?? entry.overdueAt, entry.overdueAt)
      case .overdue, .suspect:
        late += 1
        let name = entries.keys[index]
        firstOverdue = min(firstOverdue ?? name, name)
      case .silent: break
      }
    }
    if late > alive { lastDisturbance = uptime }
    isMassSilence = countedAlive * 2 < counted
    if isMassSilence { lastMassSilence = uptime }
    if let firstOverdue {
      if lastAnswer == nil { lastAnswer = uptime }
      return .probe(firstOverdue)
    }
    lastAnswer = nil
    lastProbeFailed = false
    return nextScan.map { .scan(at: max($0, uptime + Self.probeInterval)) } ?? .nothing
  }

  /// Takes the outcome of a probe, and returns the nodes that are suspects now and were not before, sorted.
  mutating func probed(wasAnswered: Bool, at uptime: Duration) -> [String] {
    if PlantedControllerBug.blamesNodesForOutage.isPlanted { return suspects(at: uptime) { _, _ in true } }
    defer { lastProbeFailed = !wasAnswered }
    let gap = uptime - (lastAnswer ?? uptime)
    if !wasAnswered || gap > Self.maxResponseGap { lastDisturbance = uptime }
    guard wasAnswered else { return [] }
    lastAnswer = uptime
    if !lastProbeFailed { answeredTime += min(gap, Self.maxResponseGap) }
    if gap > Self.recoveryPeriod / 2 {
      // After a long outage, what was counted before it says nothing about the nodes.
      for name in Array(entries.keys) where entries[name]?.state != .alive && entries[name]?.state != .silent
      {
        entries[name]?.state = .overdue(since: answeredTime)
      }
    }
    let calm = lastDisturbance.map { uptime - $0 }
    return suspects(at: uptime) { [answeredTime] gracePeriod, since in
      let counted = answeredTime - since
      // The probes are not in step with the grace period, so the last interval may be incomplete.
      guard counted + Self.probeInterval >= gracePeriod / 2 else { return false }
      // Disturbances delay the verdict, but a stream of them must not prevent it.
      return calm.map { $0 >= min(gracePeriod, Self.recoveryPeriod) } ?? true
        || counted >= Self.recoveryPeriod
    }
  }

  /// The time until the next probe. It is shorter than usual if a grace period ends before then.
  func probeDelay(at uptime: Duration) -> Duration {
    let delays = entries.values.lazy.map { $0.lastHeard + $0.gracePeriod - uptime }
    let shortest = Self.probeInterval / 5
    return min(max(delays.filter { $0 > .zero }.min() ?? Self.probeInterval, shortest), Self.probeInterval)
  }

  private mutating func suspects(
    at uptime: Duration, where hadTimeToRenew: (_ gracePeriod: Duration, _ overdueSince: Duration) -> Bool
  ) -> [String] {
    var names: [String] = []
    for (name, entry) in entries {
      guard case .overdue(let since) = entry.state, uptime - entry.lastHeard >= entry.gracePeriod else {
        continue
      }
      if hadTimeToRenew(entry.gracePeriod, since) { names.append(name) }
    }
    for name in names { entries[name]?.state = .suspect }
    return names.sorted()
  }

  /// Records that the verdict on a suspect stands.
  mutating func confirm(_ node: String) {
    if entries[node]?.state == .suspect { entries[node]?.state = .silent }
  }

  /// Records that the control plane failed while the verdict on a suspect was due. Its count starts again.
  mutating func adjourn(_ node: String, at uptime: Duration) {
    lastDisturbance = uptime
    if entries[node]?.state == .suspect { entries[node]?.state = .overdue(since: answeredTime) }
  }
}
