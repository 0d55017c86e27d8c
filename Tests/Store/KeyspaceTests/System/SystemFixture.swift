import Keyspace
import MemberTable
import StoreAuthorization

/// A keyspace on disk that applies commands one entry at a time.
final class SystemFixture {
  static let options = StoreOptions(initialMapSize: 1 << 20)
  static let root = Caller.certificate(.root)
  static let founder = MemberRecord(id: 1 << 40, name: "a", peerURLs: ["http://a:2380"], isInitial: true)

  /// Raises the level and enables authentication.
  static let enabling: [Command] = [
    .setLevel(.v2), .auth(.addUser(.root, password: Secret([1]))),
    .auth(.grantRole(user: .root, role: .root)),
    .auth(.enable),
  ]

  let directory: StoreDirectory
  let keyspace: Keyspace

  init(
    _ commands: [Command] = [], in directory: StoreDirectory = StoreDirectory(),
    options: StoreOptions = options
  ) throws {
    self.directory = directory
    keyspace = Keyspace(store: try VersionStore.open(directory: directory.path, options: options))
    for command in commands { if let error = try refusal(of: command) { throw error } }
  }

  func apply(_ command: Command) throws -> AppliedBatch {
    let index = keyspace.position.appliedIndex + 1
    return try keyspace.apply([CommittedEntry(index: index, term: 1, payload: CommandCodec.encode(command))])
  }

  func refusal(of command: Command) throws -> KeyspaceError? {
    if case .failure(let error) = try apply(command).outcomes[0].result { error } else { nil }
  }

  var store: VersionStore { keyspace.store }

  /// What a crash at this moment would leave.
  func crashed() throws -> SystemFixture { try SystemFixture(in: directory.copy()) }
}

extension PutRequest {
  init(_ key: String, lease: LeaseID = 0, previous: Bool = false, ignoresValue: Bool = false) {
    self.init(key: bytes(key), value: [])
    self.lease = lease
    wantsPrevious = previous
    self.ignoresValue = ignoresValue
  }
}

extension TxnRequest {
  /// A txn with the operation in the branch that is not taken.
  init(otherwise operation: Operation) {
    self.init(compares: [], success: [], failure: [operation])
  }
}
