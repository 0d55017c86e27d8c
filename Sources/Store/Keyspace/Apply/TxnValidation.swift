internal import Bytes

/// What a request must hold before it is proposed, whatever the keyspace's state is; as etcd's front end
/// checks.
package enum TxnValidation {
  /// etcd's default of `--max-txn-ops`.
  package static let defaultMaxOperations = 128

  package static func check(_ query: RangeQuery) -> KeyspaceError? {
    query.range.start.isEmpty ? .emptyKey : nil
  }

  package static func check(_ put: PutRequest) -> KeyspaceError? { put.withBorrowed { check($0) } }

  package static func check(_ put: BorrowedPut) -> KeyspaceError? {
    if put.key.isEmpty { return .emptyKey }
    if put.ignoresValue && !put.value.isEmpty { return .valueProvided }
    if put.ignoresLease && put.lease != 0 { return .leaseProvided }
    return nil
  }

  package static func check(_ delete: DeleteRequest) -> KeyspaceError? {
    delete.range.start.isEmpty ? .emptyKey : nil
  }

  /// `maxOperations` bounds the compares and each branch; what a transaction has of them, those within it no
  /// longer have.
  package static func check(_ txn: TxnRequest, maxOperations: Int = defaultMaxOperations) -> KeyspaceError? {
    if let error = checkShape(txn, maxOperations, depth: 1) { return error }
    do throws(KeyspaceError) {
      if mayConflict(txn.success) { _ = try Writes(of: txn.success) }
      if mayConflict(txn.failure) { _ = try Writes(of: txn.failure) }
      return nil
    } catch {
      return error
    }
  }

  private static func checkShape(_ txn: TxnRequest, _ maxOperations: Int, depth: Int) -> KeyspaceError? {
    let operations = max(txn.compares.count, txn.success.count, txn.failure.count)
    guard operations <= maxOperations, depth <= CommandCodec.maxDepth else { return .tooManyOperations }
    if txn.compares.contains(where: { $0.range.start.isEmpty }) { return .emptyKey }
    let rest = maxOperations - operations
    return checkShape(txn.success, rest, depth: depth) ?? checkShape(txn.failure, rest, depth: depth)
  }

  private static func checkShape(_ branch: [TxnRequest.Operation], _ rest: Int, depth: Int) -> KeyspaceError?
  {
    for operation in branch {
      let error: KeyspaceError? =
        switch operation {
        case .range(let query): check(query)
        case .put(let put): check(put)
        case .delete(let delete): check(delete)
        case .txn(let nested): checkShape(nested, rest, depth: depth + 1)
        }
      if let error { return error }
    }
    return nil
  }

  /// A conflict takes two operations, and an API server's branches have one.
  private static func mayConflict(_ branch: [TxnRequest.Operation]) -> Bool {
    if case .txn = branch.first { true } else { branch.count > 1 }
  }
}

/// The keys that a branch may write. No key is put twice, or put and deleted, on any way through it; the two
/// branches of one nested transaction exclude each other and may put the same key.
private struct Writes {
  private(set) var puts: Set<[UInt8]> = []
  private(set) var deletes: DeletedRanges

  init(of operations: [TxnRequest.Operation]) throws(KeyspaceError) {
    deletes = DeletedRanges(of: operations)
    for case .txn(let txn) in operations {
      let success = try Writes(of: txn.success)
      let failure = try Writes(of: txn.failure)
      for key in success.puts { try insert(key) }
      for key in failure.puts where !success.puts.contains(key) { try insert(key) }
      deletes.insert(success.deletes)
      deletes.insert(failure.deletes)
    }
    for case .put(let put) in operations { try insert(put.key) }
  }

  private mutating func insert(_ key: [UInt8]) throws(KeyspaceError) {
    guard !deletes.contain(key), puts.insert(key).inserted else { throw .duplicateKey }
  }
}

/// The union of deleted ranges, in which a key is found in logarithmic time. Ranges without an end are left out: etcd
/// lets a put stand beside them, and does both in order.
private struct DeletedRanges {
  private struct Key: Comparable {
    let bytes: [UInt8]

    static func < (left: Key, right: Key) -> Bool { KeyOrder.precedes(left.bytes, right.bytes) }
  }

  private var keys: Set<[UInt8]> = []
  private var ranges: RangeSet<Key>

  /// Takes the deletes among `operations`, without those of nested transactions.
  init(of operations: [TxnRequest.Operation]) {
    var bounded: [Range<Key>] = []
    for case .delete(let delete) in operations where !delete.range.isEmpty {
      switch delete.range.end {
      case .single: keys.insert(delete.range.start)
      case .before(let end): bounded.append(Key(bytes: delete.range.start)..<Key(bytes: end))
      case .unbounded: break
      }
    }
    ranges = RangeSet(bounded)
  }

  mutating func insert(_ other: DeletedRanges) {
    keys.formUnion(other.keys)
    // The smaller set goes into the larger, or each level of a deep transaction would search for all ranges again.
    var smaller = other.ranges
    if smaller.ranges.count > ranges.ranges.count { swap(&smaller, &ranges) }
    for range in smaller.ranges { ranges.insert(contentsOf: range) }
  }

  func contain(_ key: [UInt8]) -> Bool {
    keys.contains(key) || ranges.contains(Key(bytes: key))
  }
}
