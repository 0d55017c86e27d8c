import MemberHealth

/// What one endpoint said of itself. All numbers come from outside.
struct MemberSample: Hashable, Sendable {
  struct Alarm: Hashable, Sendable {
    var member: UInt64
    var name: String
  }

  /// Milliseconds since 1970, by the monitor's clock.
  var time: Int64
  var clusterID: UInt64 = 0
  var id: UInt64
  var role: StoreView.Role
  var term: UInt64 = 0
  var commitIndex: UInt64 = 0
  var appliedIndex: UInt64 = 0
  var revision: UInt64 = 0
  var databaseBytes: UInt64 = 0
  var version = ""
  /// Those of all members.
  var alarms: [Alarm] = []
  /// This is nil if the endpoint was not asked for the list, or did not give it.
  var members: [ListedMember]?
  var diagnostics: Result<MemberDiagnostics, Problem>

  var report: MemberDiagnostics? { try? diagnostics.get() }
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
}

extension MemberSample.Alarm {
  /// Reads one of the `errors` of a status, such as `memberID:7 alarm:NOSPACE`. Returns nil for other errors.
  init?(statusError: String) {
    let words = statusError.split(separator: " ")
    guard let alarm = words.last, alarm.hasPrefix("alarm:") else { return nil }
    // etcd leaves out an ID of 0.
    let id = words.first { $0.hasPrefix("memberID:") }.flatMap { UInt64($0.dropFirst("memberID:".count)) }
    self.init(member: id ?? 0, name: String(alarm.dropFirst("alarm:".count).prefix(32)))
  }
}

extension Int64 {
  init(millisecondsOf nanoseconds: UInt64) {
    self.init(nanoseconds / 1_000_000)
  }
}
