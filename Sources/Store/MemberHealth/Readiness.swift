/// Whether a write through a member would commit and be applied, and if not, why.
///
/// The member decides this, and everyone who judges it reads the result: a member that responds, or that serves a
/// serializable read, may still be unable to write. It travels in the `errors` of etcd's `Status`, so that
/// `etcdctl endpoint status` shows it too. The raw values are part of JSON output and of a metric's labels.
package enum Readiness: String, CaseIterable, Codable, Sendable {
  case ready
  /// It has not yet applied what was committed before it started.
  case starting
  case noLeader = "no-leader"
  /// It has a leader, but too few voters store new entries for them to commit.
  case noQuorum = "no-quorum"
  case diskFull = "disk-full"
  case logStalled = "log-stalled"
  case applierStalled = "applier-stalled"
  /// It is seconds behind the others, as while it receives a snapshot.
  case lagging
  /// The cluster has removed it, or never added it.
  case notAMember = "not-a-member"
  /// It has named a cause that only a later release knows. No member says this of itself.
  case unknown

  package var isReady: Bool { self == .ready }

  /// A few words for a table's cell.
  package var summary: String {
    switch self {
    case .ready: "ready"
    case .starting: "starting"
    case .noLeader: "no leader"
    case .noQuorum: "no quorum"
    case .diskFull: "disk full"
    case .logStalled: "log stalled"
    case .applierStalled: "applier stalled"
    case .lagging: "lagging"
    case .notAMember: "not a member"
    case .unknown: "unknown cause"
    }
  }

  /// What the member puts into the `errors` of its status. For a missing leader, that is etcd's text.
  package var statusError: String? { isReady ? nil : Self.errorPrefix + summary }

  private static let errorPrefix = "etcdserver: "

  /// The message with which a member that has withdrawn refuses a call, of which it has then done nothing.
  package var refusal: String { Self.errorPrefix + summary + Self.refusalSuffix }

  package static func isRefusal(_ message: String) -> Bool { message.hasSuffix(refusalSuffix) }

  /// The user agent of a client that knows `isRefusal`. Releases before 0.6.0 send `tern-client`, and do not.
  package static let awareUserAgent = "tern-client/2"

  private static let refusalSuffix = "; this member is out of service until that is over, so use another"

  /// Reads a member's status. etcd and earlier releases report only a missing leader.
  package init(statusErrors: [String], hasLeader: Bool) {
    let causes = statusErrors.filter { $0.hasPrefix(Self.errorPrefix) }.map { error in
      Self.allCases.first { $0.statusError == error } ?? .unknown
    }
    // A member that has no leader says so beside any other cause, and the other is the more precise.
    self = causes.first { $0 != .noLeader } ?? (causes.isEmpty && hasLeader ? .ready : .noLeader)
  }

  /// Reads a raw value from a member's metrics or diagnostics. Returns nil if the member has given none.
  package init?(reported: String) {
    guard !reported.isEmpty else { return nil }
    self = Readiness(rawValue: reported) ?? .unknown
  }
}
