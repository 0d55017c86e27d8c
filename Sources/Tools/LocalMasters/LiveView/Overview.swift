import ClusterControl
import Host
import MemberHealth

/// What the live view knows: the newest sample of each member, what follows from two in a row, and the events
/// that follow from the change. A value: it is fed samples and process states and asks nobody.
struct Overview {
  struct Row: Hashable {
    enum Health: Hashable {
      case starting, serving, unreachable, paused
      case unready(Readiness)
      case alarm(String)
      case ended(ServerProcess.Termination?)
    }

    var name: String
    var endpoint: String
    var health = Health.starting
    var sample: MetricsSample?
    var writesPerSecond = 0.0
    /// Entries that the cluster has committed and this member hasn't applied.
    var lag: UInt64 = 0
    /// The last cause that an event has named, until the member is ready again.
    var announcedCause: Readiness?
  }

  private(set) var rows: [Row]
  /// The leader that was last seen, and its term.
  private(set) var leader: (name: String, term: UInt64)?
  private var hadLeader = false

  init(members: [(name: String, endpoint: String)]) {
    rows = members.map { Row(name: $0.name, endpoint: $0.endpoint) }
  }

  var isServing: Bool { leader != nil && rows.contains { $0.health == .serving } }
  var servingCount: Int { rows.count { $0.health == .serving } }

  /// Takes in one look at all members; what happened since the last one, in words.
  mutating func observe(_ looks: [(state: ServerProcess.State, sample: MetricsSample?)]) -> [String] {
    precondition(looks.count == rows.count, "a look has one entry a member")
    var events: [String] = []
    for index in rows.indices {
      update(&rows[index], looks[index])
      if let event = Self.readinessEvent(&rows[index]) { events.append(event) }
    }
    let committed = rows.compactMap { $0.sample?.commitIndex }.max() ?? 0
    for index in rows.indices {
      let applied = rows[index].sample?.appliedIndex ?? committed
      rows[index].lag = committed > applied ? committed - applied : 0
    }
    return events + leadershipEvents()
  }

  /// Starts and elections have events of their own.
  private static func readinessEvent(_ row: inout Row) -> String? {
    switch row.health {
    case .unready(let cause)
    where (cause.isLocalFault || cause == .notAMember) && cause != row.announcedCause:
      row.announcedCause = cause
      return cause.explanation.map { "\(row.name) is \($0)" }
    case .serving: return row.announcedCause.take().map { _ in "\(row.name) is ready again" }
    default: return nil
    }
  }

  private func update(_ row: inout Row, _ look: (state: ServerProcess.State, sample: MetricsSample?)) {
    switch look.state {
    case .notStarted:
      row.health = .starting
    case .ended(let termination):
      row.health = .ended(termination)
      row.sample = nil
      row.writesPerSecond = 0
      return
    case .paused:
      row.health = .paused
      row.writesPerSecond = 0
      return
    case .running:
      break
    }
    guard let sample = look.sample else {
      // A member that never responded is still starting; one that did has become unreachable.
      row.health = row.sample == nil ? .starting : .unreachable
      row.writesPerSecond = 0
      return
    }
    row.health =
      switch sample.readiness {
      case .ready: sample.alarm.map { .alarm($0) } ?? .serving
      case .starting: .starting
      default: .unready(sample.readiness)
      }
    if let before = row.sample, sample.time > before.time {
      let seconds = Double(sample.time - before.time) / 1e9
      let writes =
        before.revision > 0 && sample.revision > before.revision ? sample.revision - before.revision : 0
      // Half of the old value stays, or the figure would jump too fast to be read.
      row.writesPerSecond = (row.writesPerSecond + Double(writes) / seconds) / 2
    }
    row.sample = sample
  }

  private mutating func leadershipEvents() -> [String] {
    let responding = rows.filter { $0.sample != nil && $0.health != .paused && $0.health != .unreachable }
    let leading = responding.filter { $0.sample?.isLeader == true }
      .max { ($0.sample?.term ?? 0) < ($1.sample?.term ?? 0) }
    if let leading, let term = leading.sample?.term {
      defer { hadLeader = true }
      if let leader, leader.term >= term, leader.name == leading.name { return [] }
      guard leader.map({ $0.term <= term }) ?? true else { return [] }
      leader = (leading.name, term)
      return ["\(leading.name) is leader in term \(term)"]
    }
    if hadLeader, !responding.isEmpty, responding.allSatisfy({ $0.sample?.hasLeader == false }) {
      hadLeader = false
      leader = leader.map { ("", $0.term) }
      return ["no leader"]
    }
    return []
  }
}
