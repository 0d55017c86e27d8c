package import Bytes
internal import MemberTable
package import StoreAuthorization

/// `Command` as the replicated log holds it: one byte of format version, one of kind, then the fields in the
/// order of their declaration. The same command always gives the same bytes, on every member and build; a
/// change of the format needs a new version byte, and old ones stay readable. Each kind keeps the format that
/// introduced it, so the previous release can read every command of level `.v1`.
package enum CommandCodec {
  /// How deep transactions may stand within one another; more than a protobuf message can nest.
  package static let maxDepth = 64

  /// Throws `tooManyOperations` for transactions nested deeper than `maxDepth`.
  package static func encode(_ command: Command) throws(KeyspaceError) -> [UInt8] {
    var writer = ByteWriter(capacity: sizeHint(command))
    try encode(command, to: &writer)
    return writer.bytes
  }

  /// Gives the same bytes as the command `.put`, within `.asUser` unless the caller is anonymous.
  package static func encode(_ put: BorrowedPut, by caller: Caller) -> [UInt8] {
    let isAnonymous = if case .anonymous = caller { true } else { false }
    var writer = ByteWriter(capacity: (isAnonymous ? 24 : 104) + put.key.count + put.value.count)
    if !isAnonymous {
      writer.begin(.asUser)
      caller.encode(to: &writer)
    }
    writer.begin(.put)
    writer.put(put)
    return writer.bytes
  }

  private static func encode(_ command: Command, to writer: inout ByteWriter) throws(KeyspaceError) {
    switch command {
    case .put(let put):
      writer.begin(.put)
      writer.put(put)
    case .delete(let delete):
      writer.begin(.delete)
      writer.delete(delete)
    case .txn(let txn):
      writer.begin(.txn)
      try writer.txn(txn, depth: 1)
    case .compact(let revision):
      writer.begin(.compact)
      writer.signedVarint(revision)
    case .leaseGrant(let id, let ttl):
      writer.begin(.leaseGrant)
      writer.fixed(id)
      writer.signedVarint(ttl)
    case .leaseRevoke(let id):
      writer.begin(.leaseRevoke)
      writer.fixed(id)
    case .leaseCheckpoint(let leases):
      writer.begin(.leaseCheckpoint)
      writer.varint(UInt64(leases.count))
      for lease in leases {
        writer.fixed(lease.id)
        writer.signedVarint(lease.seconds)
      }
    case .auth(let command):
      writer.begin(.auth)
      command.encode(to: &writer)
    case .alarm(let action, let alarm):
      writer.begin(.alarm)
      writer.fixed(action.rawValue)
      alarm.encode(to: &writer)
    case .members(let change):
      writer.begin(.members)
      change.write(to: &writer)
    case .setLevel(let level):
      writer.begin(.setLevel)
      writer.fixed(level.rawValue)
    case .asUser(let caller, let command):
      if case .asUser = command { preconditionFailure("a command has two callers") }
      writer.begin(.asUser)
      caller.encode(to: &writer)
      try encode(command, to: &writer)
    }
  }

  /// Throws `unreadable` for bytes that `encode` cannot have written; never traps. The log's checksums cover them, so
  /// it is no damage: a newer program wrote them.
  package static func decode(_ bytes: [UInt8], from start: Int = 0) throws(KeyspaceError) -> Command {
    try decode(shared: SharedBytes(bytes), from: start)
  }

  /// The values that the command puts are parts of `bytes`.
  package static func decode(shared bytes: SharedBytes, from start: Int) throws(KeyspaceError) -> Command {
    var reader = ByteReader(bytes, from: start)
    do {
      let command = try reader.command()
      try reader.finish()
      return command
    } catch {
      throw .unreadable(
        "cannot decode a log command of \(bytes.count) bytes (\(error)): it was written by a newer version")
    }
  }

  /// From this size on, a value is worth leaving in its frame.
  private static let sharedValueBytes = 2048

  /// Returns a put's value as events may keep it. Queues count an event by its value, so that must not keep a much
  /// larger entry in memory, nor a short one the frame in which its entry arrived.
  static func kept(_ value: SharedBytes, ofEntry entryBytes: Int) -> SharedBytes {
    let keptBytes = value.count < sharedValueBytes ? value.retainedBytes : entryBytes
    return value.count < keptBytes / 4 ? SharedBytes(value.array) : value
  }

  private static func sizeHint(_ command: Command) -> Int {
    switch command {
    case .put(let put): 40 + put.key.count + put.value.count
    case .txn(let txn):
      txn.success.reduce(512) { size, operation in
        guard case .put(let put) = operation else { return size }
        return size + sizeHint(.put(put))
      }
    case .asUser(_, let command): 64 + sizeHint(command)
    default: 64
    }
  }

  enum Kind: UInt8 {
    case put = 1
    case delete = 2
    case txn = 3
    case compact = 4
    case leaseGrant = 5
    case leaseRevoke = 6
    case leaseCheckpoint = 7
    case auth = 8
    case alarm = 9
    case members = 10
    case setLevel = 11
    case asUser = 12

    var format: UInt8 { rawValue <= Kind.leaseCheckpoint.rawValue ? 1 : 2 }
  }

  enum OperationKind: UInt8 {
    case range = 1
    case put = 2
    case delete = 3
    case txn = 4
  }

  /// Bits of the byte that begins a put.
  enum PutFlag {
    static let wantsPrevious: UInt8 = 1
    static let ignoresValue: UInt8 = 2
    static let ignoresLease: UInt8 = 4
    static let hasLease: UInt8 = 8
    static let all: UInt8 = 15
  }

  /// Bits of the byte that begins a range.
  enum RangeFlag {
    static let keysOnly: UInt8 = 1
    static let countOnly: UInt8 = 2
    static let all: UInt8 = 3
  }
}

extension ByteWriter {
  fileprivate mutating func begin(_ kind: CommandCodec.Kind) {
    fixed(kind.format)
    fixed(kind.rawValue)
  }

  fileprivate mutating func put(_ put: PutRequest) { put.withBorrowed { self.put($0) } }

  fileprivate mutating func put(_ put: BorrowedPut) {
    var flags: UInt8 = 0
    if put.wantsPrevious { flags |= CommandCodec.PutFlag.wantsPrevious }
    if put.ignoresValue { flags |= CommandCodec.PutFlag.ignoresValue }
    if put.ignoresLease { flags |= CommandCodec.PutFlag.ignoresLease }
    if put.lease != 0 { flags |= CommandCodec.PutFlag.hasLease }
    fixed(flags)
    varint(UInt64(put.key.count))
    raw(put.key)
    varint(UInt64(put.value.count))
    raw(put.value)
    if put.lease != 0 { fixed(put.lease) }
  }

  fileprivate mutating func delete(_ delete: DeleteRequest) {
    flag(delete.wantsPrevious)
    range(delete.range)
  }

  fileprivate mutating func range(_ range: KeyRange) {
    switch range.end {
    case .single:
      fixed(UInt8(0))
      prefixed(range.start)
    case .unbounded:
      fixed(UInt8(1))
      prefixed(range.start)
    case .before(let outside):
      fixed(UInt8(2))
      prefixed(range.start)
      prefixed(outside)
    }
  }

  fileprivate mutating func query(_ query: RangeQuery) {
    var flags: UInt8 = 0
    if query.keysOnly { flags |= CommandCodec.RangeFlag.keysOnly }
    if query.countOnly { flags |= CommandCodec.RangeFlag.countOnly }
    fixed(flags)
    range(query.range)
    signedVarint(query.limit)
    signedVarint(query.revision)
    fixed(query.sortOrder.rawValue)
    fixed(query.sortTarget.rawValue)
    signedVarint(query.minModRevision)
    signedVarint(query.maxModRevision)
    signedVarint(query.minCreateRevision)
    signedVarint(query.maxCreateRevision)
  }

  fileprivate mutating func compare(_ compare: Compare) {
    range(compare.range)
    fixed(compare.result.rawValue)
    switch compare.target {
    case .version(let version):
      fixed(UInt8(0))
      signedVarint(version)
    case .create(let revision):
      fixed(UInt8(1))
      signedVarint(revision)
    case .mod(let revision):
      fixed(UInt8(2))
      signedVarint(revision)
    case .value(let value):
      fixed(UInt8(3))
      prefixed(value)
    case .lease(let lease):
      fixed(UInt8(4))
      fixed(lease)
    }
  }

  fileprivate mutating func txn(_ txn: TxnRequest, depth: Int) throws(KeyspaceError) {
    guard depth <= CommandCodec.maxDepth else { throw .tooManyOperations }
    varint(UInt64(txn.compares.count))
    for compare in txn.compares { self.compare(compare) }
    try operations(txn.success, depth: depth)
    try operations(txn.failure, depth: depth)
  }

  private mutating func operations(
    _ operations: [TxnRequest.Operation], depth: Int
  ) throws(KeyspaceError) {
    varint(UInt64(operations.count))
    for operation in operations {
      switch operation {
      case .range(let query):
        fixed(CommandCodec.OperationKind.range.rawValue)
        self.query(query)
      case .put(let put):
        fixed(CommandCodec.OperationKind.put.rawValue)
        self.put(put)
      case .delete(let delete):
        fixed(CommandCodec.OperationKind.delete.rawValue)
        self.delete(delete)
      case .txn(let nested):
        fixed(CommandCodec.OperationKind.txn.rawValue)
        try txn(nested, depth: depth + 1)
      }
    }
  }
}
