import ClusterControl
import Host
import MemberHealth
import Reporting
import StoreMonitor

/// What the live view knows of the members: the states of their processes, what the monitor has heard from them,
/// and the events that follow from a change. A value: it is fed observations and asks nobody.
struct Overview {
  struct Observation {
    var process: ServerProcess.State
    /// Nil unless the process listens.
    var report: StoreView.Master?
    var residentBytes: UInt64?
  }

  struct Row: Hashable {
    enum Health: Hashable {
      case starting, serving, unreachable, paused
      case unready(Readiness)
      case ended(ServerProcess.Termination?)
    }

    var name: String
    var endpoint: String
    var health = Health.starting
    /// The last response of its current process.
    var report: StoreView.Master?
    var residentBytes: UInt64?
    /// The committed entries that it lacks.
    var lag: UInt64 = 0
    /// The last cause that an event has named, until the member is ready again.
    var announcedCause: Readiness?

    /// A report can be older than the signal that has stopped its process.
    fileprivate var currentReport: StoreView.Master? {
      switch health {
      case .starting, .serving, .unready: report
      case .unreachable, .paused, .ended: nil
      }
    }
  }

  private(set) var rows: [Row]
  /// The index of the member that leads now.
  private(set) var leader: Int?
  /// The term of the last leader, and 0 before the first.
  private(set) var leaderTerm: UInt64 = 0
  private var hasAnnouncedLeader = false

  init(members: [(name: String, endpoint: String)]) {
    rows = members.map { Row(name: $0.name, endpoint: $0.endpoint) }
  }

  var servingCount: Int { rows.count { $0.health == .serving } }

  /// Takes one observation of each member, and returns what has happened since the last, in words.
  mutating func observe(_ observations: [Observation]) -> [String] {
    precondition(observations.count == rows.count, "each member has one observation")
    var events: [String] = []
    for index in rows.indices {
      Self.update(&rows[index], observations[index])
      if let event = Self.readinessEvent(&rows[index]) { events.append(event) }
    }
    return events + leadershipEvents()
  }

  /// One word or two for the member's role, or for what is wrong with it.
  func state(of index: Int) -> String {
    switch rows[index].health {
    case .starting: "starting"
    case .serving: rows[index].report?.alarms.first.map { "alarm \($0)" } ?? role(of: index)
    case .unready(let cause): cause.summary
    case .unreachable: "unreachable"
    case .paused: "paused"
    case .ended(let termination): ServerRow.state(after: termination)
    }
  }

  /// One line for where there is no terminal.
  func summary(writesPerSecond: Double?) -> String {
    let members = rows.enumerated().map { index, row in
      "\(row.name) \(state(of: index))" + (row.lag > 0 ? " \(row.lag) behind" : "")
    }
    let committed = rows.compactMap { $0.report?.commitIndex }.max() ?? 0
    return members.joined(separator: ", ") + " · commit \(committed) · \(Text.rate(writesPerSecond)) writes/s"
  }

  private func role(of index: Int) -> String {
    index == leader ? "LEADER" : rows[index].report?.role == .learner ? "learner" : "follower"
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

  private static func update(_ row: inout Row, _ observation: Observation) {
    row.residentBytes = observation.residentBytes
    row.lag = observation.report?.lag ?? 0
    switch (observation.process, observation.report?.readiness) {
    case (.notStarted, _):
      row.health = .starting
    case (.ended(let termination), _):
      (row.health, row.report) = (.ended(termination), nil)
    case (.paused, _):
      row.health = .paused
    case (.running, nil):
      // A member that never responded is still starting; one that did has become unreachable.
      row.health = row.report == nil ? .starting : .unreachable
    case (.running, let readiness?):
      row.health = readiness.isReady ? .serving : readiness == .starting ? .starting : .unready(readiness)
      row.report = observation.report
    }
  }

  /// A deposed leader may not know it yet, so the highest term decides.
  private mutating func leadershipEvents() -> [String] {
    let reports = rows.map(\.currentReport)
    // A restore, or a start without data, begins the terms anew.
    if reports.allSatisfy({ $0?.term ?? .max < leaderTerm }) { leaderTerm = 0 }
    let term = max(reports.compactMap { $0?.term }.max() ?? 0, leaderTerm)
    leader = reports.firstIndex { $0?.role == .leader && $0?.term == term }
    if let leader {
      defer { (leaderTerm, hasAnnouncedLeader) = (term, true) }
      return hasAnnouncedLeader && term == leaderTerm
        ? [] : ["\(rows[leader].name) is leader in term \(term)"]
    }
    let causes = reports.compactMap { $0?.readiness }
    guard hasAnnouncedLeader, !causes.isEmpty, causes.allSatisfy({ $0 == .noLeader }) else { return [] }
    hasAnnouncedLeader = false
    return ["no leader"]
  }
}

extension Text {
  /// A whole number of events a second. The value comes from outside, and may be anything.
  static func rate(_ value: Double?) -> String { grouped(Int(exactly: (value ?? 0).rounded()) ?? 0) }

  /// Two digits or more, with the unit.
  static func milliseconds(_ value: Double) -> String {
    value >= 1000 ? fixed(value / 1000, 1) + " s" : fixed(value, value < 9.95 ? 1 : 0) + " ms"
  }
}
