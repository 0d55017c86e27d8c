import Bytes
import Glibc
import Testing

@testable import Keyspace

@Suite struct ApplyLimitTests {
  private typealias Operation = TxnRequest.Operation

  private func deletion(_ range: KeyRange, previous: Bool = true) -> DeleteRequest {
    var delete = DeleteRequest(range: range)
    delete.wantsPrevious = previous
    return delete
  }

  private func nested(_ operations: Operation...) -> Operation {
    .txn(TxnRequest(compares: [], success: operations, failure: []))
  }

  private func isRefused(_ command: Command, withValueOf length: Int) throws -> Bool {
    var store = ModelStore()
    try store.pretendPut(bytes("a"), length: length)
    return try Apply.apply(command, to: &store, collectsPrevious: false).result == .failure(.responseTooLarge)
  }

  /// All members must refuse the same commands, whatever their release.
  @Test func `a response may have exactly its limit, with all that the txn puts`() throws {
    var count = RangeQuery(range: .all)
    count.countOnly = true
    let (read, put) = (Operation.range(RangeQuery(range: .all)), Operation.put(PutRequest("a")))
    let overheads: [(Command, Int)] = [
      (.delete(deletion(.all)), 97), (.txn(of: [read]), 97),
      (.txn(of: [nested(put, read), .range(count)]), 194),
      (.txn(of: [put, .delete(deletion(.all))]), 194),
      (.txn(of: [.put(PutRequest("a", previous: true)), .delete(deletion(.all, previous: false))]), 98),
    ]

    for (command, overhead) in overheads {
      let largest = RangeScan.maxResponseBytes - overhead
      #expect(try [largest, largest + 1].map { try isRefused(command, withValueOf: $0) } == [false, true])
    }
  }

  @Test func `up to seven operations on single keys are not measured`() throws {
    let (read, delete) = (Operation.range(RangeQuery(range: .key("a"))), deletion(.key("a")))
    let seven = [nested(read, read), .put(PutRequest("b")), read, read, read, .delete(delete)]
    let commands: [Command] = [.delete(delete), .txn(of: seven), .txn(of: seven + [read])]

    #expect(try commands.map { try isRefused($0, withValueOf: 1 << 30) } == [false, false, true])
  }

  @Test func `the events of a command or a batch carry 64 MiB of previous versions`() throws {
    let value = [UInt8](unsafeUninitializedCapacity: 1 << 20) { bytes, count in
      count = 1 << 20 - 1
      memset(bytes.baseAddress!, 0, count)
    }
    let single = (1...66).map { Command.delete(DeleteRequest(range: KeyRange(start: [$0], end: .single))) }
    for commands in [single, [.delete(DeleteRequest(range: .all))]] {
      var store = ModelStore()
      for key: UInt8 in 1...66 { try store.pretendPut([key], length: value.count, value: SharedBytes(value)) }
      let entries = try zip(1..., commands).map {
        CommittedEntry(index: $0, term: 1, payload: try CommandCodec.encode($1))
      }

      let batch = try Apply.apply(entries, to: &store, collectsPrevious: true)

      let carried = batch.changes.flatMap(\.events).count { $0.previous != nil }
      #expect(carried == 64)
    }
  }

  @Test func `the longest TTL and the deepest txn are accepted`() throws {
    var (store, txn) = (ModelStore(), TxnRequest(compares: [], success: [], failure: []))
    for _ in 1..<CommandCodec.maxDepth { txn = TxnRequest(otherwise: .txn(txn)) }

    let grants = try [Apply.maxLeaseTTL + 1, Apply.maxLeaseTTL].map {
      try Apply.apply(.leaseGrant(id: 1, ttl: $0), to: &store, collectsPrevious: false).leaseChanges.count
    }
    let errors = [txn, TxnRequest(otherwise: .txn(txn))].map { TxnValidation.check($0, maxOperations: 1000) }

    #expect(grants == [0, 1] && errors == [nil, .tooManyOperations])
  }

  @Test func `a put conflicts with a delete in either branch of a nested txn`() {
    for range in [KeyRange.key("a"), .prefix("a")] {
      let delete = Operation.delete(deletion(range))
      for inner in [nested(delete), .txn(TxnRequest(otherwise: delete))] {
        let errors = ["a", "b"].map {
          TxnValidation.check(TxnRequest(otherwise: nested(inner, .put(PutRequest($0, ignoresValue: true)))))
        }
        #expect(errors == [.duplicateKey, nil])
      }
    }
    #expect(TxnValidation.check(PutRequest("a", lease: 1)) == nil)
  }

  @Test func `a range holds the keys from its start up to its end`() {
    let ranges = ["", "\0", "c", "b", "a"].map { KeyRange(key: bytes("b"), rangeEnd: bytes($0)) }

    let held = ranges.map { range in ["a", "b", "bb", "c"].filter { range.contains(bytes($0)) } }

    #expect(held == [["b"], ["b", "bb", "c"], ["b", "bb"], [], []])
    #expect(ranges.map(\.isEmpty) == held.map(\.isEmpty))
    #expect(ranges.map { $0.rest(after: [98])?.start } == [nil, [98, 0], [98, 0], nil, nil])
  }
}
