import Auth
import Keyspace
import MemberTable
import Monitoring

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
