import Keyspace
import MemberHealth
import MemberTable
import StoreAuthorization

extension FuzzTarget {
  /// Users, alarms and members, as a checkpoint or a snapshot holds them.
  static let systemState = FuzzTarget(name: "system-state", maxBytes: 4096) { bytes in
    guard let state = try? SystemState(decoding: bytes) else { return }
    try checkEqual(try SystemState(decoding: state.encoded), state, "a state that was encoded again")
    _ = try SystemState(decoding: state.restored.encoded)
  } seeds: {
    [("initial", SystemState().encoded), ("full", try sampleSystemState().encoded)]
  }

  /// The hashes that members send each other.
  static let hashReport = FuzzTarget(name: "hash-report", maxBytes: 8192) { bytes in
    guard let report = try? HashReport(decoding: bytes) else { return }
    try checkEqual(try HashReport(decoding: report.encoded), report, "a report that was encoded again")
  } seeds: {
    let content = HashPoint.content(revision: 9, compactRevision: -1)
    return [("full", HashReport(hashes: [.applied(index: 300): 1, content: 2], request: content).encoded)]
  }

  /// The report that `tern top` and the dashboard get from a member. Encoding spells out the fields that the input
  /// omits, so a much longer input could grow beyond the size that the decoder accepts.
  static let memberDiagnostics = FuzzTarget(name: "member-diagnostics", maxBytes: 4096) { bytes in
    guard let report = try? MemberDiagnostics(decoding: bytes) else { return }
    try checkEqual(try MemberDiagnostics(decoding: report.encoded), report, "a report that was encoded again")
  } seeds: {
    let full = sampleDiagnostics().encoded
    let unknownFields: [UInt8] = [0x78, 1, 0x7D, 1, 2, 3, 4]
    return [
      ("initial", MemberDiagnostics().encoded), ("full", full), ("later-release", full + unknownFields),
    ]
  }
}

private func sampleDiagnostics() -> MemberDiagnostics {
  var report = MemberDiagnostics()
  (report.role, report.term, report.commitIndex, report.appliedIndex) = (.leader, 3, 900, 899)
  (report.startTime, report.revision, report.watcherCount) = (1 << 60, 800, 57)
  report.peers = [.init(id: .max, isConnected: true, matchIndex: 0), .init(id: 2, isConnected: false)]
  report.leaderChanges = [
    LeaderChange(
      old: .init(id: 1, term: 2), new: .init(id: 2, term: 3), lost: 4, suspected: 5, elected: 6,
      firstWrite: 7)
  ]
  report.writeLatency = [.init(bound: 500, count: 1), .init(bound: .max, count: 2)]
  report.activity = .init(nanoseconds: 10, writes: 9, prefixes: [.init(key: [0xFF], writes: 8)])
  report.watchers = [.init(key: [1], rangeEnd: [0], client: "[::1]:5", revisionsBehind: 4)]
  return report
}

func sampleSystemState() throws -> SystemState {
  var state = SystemState()
  state.level = .v2
  state.alarms = [Alarm(member: 1, kind: .corrupt, isFenced: true)]
  let commands: [AuthCommand] = [
    .addUser(.root, password: Secret([1])), .grantRole(user: .root, role: .root), .addRole("app"),
    .grantPermission(role: "app", Permission(.readWrite, key: [97], end: [98])), .enable,
    .addTokenKey(TokenKey(number: 1, createdAt: 5, secret: Secret([3]))),
  ]
  for command in commands { try state.auth.apply(command, by: .system) }
  let founder = MemberRecord(id: 1 << 40, name: "a", peerURLs: ["http://a:1"], isInitial: true)
  try state.members.apply(.bootstrap([founder]))
  try state.members.apply(.add(id: 2 << 40, peerURLs: ["http://b:1"], isLearner: true))
  return state
}
