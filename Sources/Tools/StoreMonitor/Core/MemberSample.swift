import MemberHealth

/// What one endpoint said of itself. All numbers come from outside.
struct MemberSample: Hashable, Sendable {
  /// Milliseconds since 1970, by the monitor's clock.
  var time: Int64
  /// Nil for a sample from the member's metrics, which do not have it.
  var clusterID: UInt64? = 0
  var id: UInt64
  var role: StoreView.Role
  var readiness = Readiness.ready
  var knowsLeader = true
  var term: UInt64 = 0
  var commitIndex: UInt64 = 0
  var appliedIndex: UInt64 = 0
  var revision: UInt64 = 0
  var databaseBytes: UInt64 = 0
  var version = ""
  /// Those of all members.
  var alarms: [ReportedAlarm] = []
  /// This is nil if the endpoint was not asked for the list, or did not give it.
  var members: [ListedMember]?
  var diagnostics: Result<MemberDiagnostics, Problem>

  var report: MemberDiagnostics? { try? diagnostics.get() }

  /// A process that was never added may not know that, but it has seen no term.
  var isMember: Bool { readiness != .notAMember && term > 0 }

  var listRank: MemberListRank {
    MemberListRank(
      readiness, knowsLeader: knowsLeader, leads: role == .leader, term: term, appliedIndex: appliedIndex)
  }
}

struct ListedMember: Hashable, Sendable {
  var id: UInt64
  var name: String
  /// This is empty for a member that has not started yet.
  var clientURLs: [String]
}

/// Why something is missing from the view, in words for the user.
struct Problem: Error, Hashable, Sendable {
  var text: String
  /// Whether authentication is enabled, and the request had no user.
  var lacksUser = false
}

extension Int64 {
  init(millisecondsOf nanoseconds: UInt64) {
    self.init(nanoseconds / 1_000_000)
  }
}
