import Bytes
import MemberTable
import Raft
import StoreAuthorization

@testable import Keyspace
@testable import Member

extension FuzzTarget {
  /// An entry's payload, from the envelope to the command: what decodes is what was written.
  static let commands = FuzzTarget(name: "commands", maxBytes: 4096) { bytes in
    guard let (origin, id, start) = try? CommandEnvelope.decode(SharedBytes(bytes)) else { return }
    let decoded = try? CommandCodec.decode(bytes, from: start)
    if let plain = PlainPut(SharedBytes(bytes), from: start) {
      let put = PutRequest(key: Array(bytes[plain.key]), value: Array(bytes[plain.value]))
      try checkEqual(decoded, .put(put), "a plain put that the codec reads otherwise")
    }
    guard let command = decoded else { return }
    let encoded = try CommandCodec.encode(command)
    try checkEqual(try CommandCodec.decode(encoded), command, "a command decoded from what it was encoded as")
    let envelope = CommandEnvelope.encode(origin: origin, id: id, command: encoded)
    let again = try CommandEnvelope.decode(SharedBytes(envelope))
    try check(
      again.origin == origin && again.id == id && Array(envelope[again.start...]) == encoded,
      "an envelope that decodes to another")
  } seeds: {
    try (sampleCommands + systemCommands).map { name, command in
      (
        name,
        CommandEnvelope.encode(origin: MemberID(7), id: 9, command: try CommandCodec.encode(command))
      )
    }
  }
}

/// One of each kind, with every field in use.
var sampleCommands: [(String, Command)] {
  var put = PutRequest(key: Array("key".utf8), value: Array("value".utf8))
  put.lease = 0x1234
  put.wantsPrevious = true
  var delete = DeleteRequest(range: KeyRange(key: [1], rangeEnd: [0]))
  delete.wantsPrevious = true
  var query = RangeQuery(range: KeyRange(key: Array("a".utf8), rangeEnd: Array("z".utf8)))
  query.limit = 10
  query.sortOrder = .descend
  query.sortTarget = .mod
  query.minModRevision = 3
  let inner = TxnRequest(compares: [], success: [.put(put)], failure: [])
  let txn = TxnRequest(
    compares: [
      Compare(range: KeyRange(key: [1], rangeEnd: []), result: .equal, target: .version(1)),
      Compare(range: KeyRange(key: [2], rangeEnd: [0]), result: .less, target: .value([3])),
      Compare(range: KeyRange(key: [2], rangeEnd: [9]), result: .greater, target: .lease(4)),
    ],
    success: [.range(query), .put(put), .txn(inner)], failure: [.delete(delete)])
  return [
    ("put", .put(put)), ("delete", .delete(delete)), ("txn", .txn(txn)), ("compact", .compact(revision: 100)),
    ("lease-grant", .leaseGrant(id: 5, ttl: 60)), ("lease-revoke", .leaseRevoke(id: 5)),
    ("lease-checkpoint", .leaseCheckpoint([LeaseRemaining(id: 5, seconds: 30)])),
  ]
}

/// Commands of format 2.
private var systemCommands: [(String, Command)] {
  let founder = MemberRecord(id: 1 << 40, name: "a", peerURLs: ["http://a:1"], isInitial: true)
  let key = TokenKey(number: 1, createdAt: 5, secret: Secret([3]))
  return [
    ("set-level", .setLevel(.v2)), ("alarm", .alarm(.activate, Alarm(member: 1, kind: .noSpace))),
    ("bootstrap", .members(.bootstrap([founder]))),
    ("add-member", .members(.add(id: 2 << 40, peerURLs: ["http://b:1"], isLearner: true))),
    ("publish", .members(.publish(id: 2 << 40, name: "b", clientURLs: ["http://b:2"], peerURLs: []))),
    ("add-user", .auth(.addUser(.root, password: Secret([1])))),
    ("grant", .auth(.grantPermission(role: "app", Permission(.readWrite, key: [97], end: [98])))),
    ("token-key", .asUser(.system, .auth(.addTokenKey(key)))),
    ("as-user", .asUser(.user(.root, revision: 14), .leaseRevoke(id: 5))),
    ("as-certificate", .asUser(.certificate(.root), .auth(.enable))),
  ]
}
