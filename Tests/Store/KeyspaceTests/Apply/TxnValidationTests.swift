import Keyspace
import Testing

@Suite("What a request must hold before it is proposed")
struct TxnValidationTests {
  private func put(_ key: String) -> TxnRequest.Operation { .put(PutRequest(key: bytes(key), value: [])) }
  private func delete(_ key: String, _ end: String = "") -> TxnRequest.Operation {
    .delete(DeleteRequest(range: KeyRange(key: bytes(key), rangeEnd: bytes(end))))
  }
  private func txn(
    _ success: [TxnRequest.Operation], _ failure: [TxnRequest.Operation] = []
  ) -> TxnRequest {
    TxnRequest(compares: [], success: success, failure: failure)
  }

  @Test("a key, and no value or lease beside the wish to keep it")
  func puts() {
    #expect(TxnValidation.check(PutRequest(key: [], value: [])) == .emptyKey)
    var request = PutRequest(key: [1], value: [2])
    request.ignoresValue = true
    #expect(TxnValidation.check(request) == .valueProvided)
    request = PutRequest(key: [1], value: [2])
    request.ignoresLease = true
    #expect(TxnValidation.check(request) == nil)
    request.lease = 3
    #expect(TxnValidation.check(request) == .leaseProvided)
    #expect(TxnValidation.check(txn([.put(request)])) == .leaseProvided)
    #expect(TxnValidation.check(txn([.range(RangeQuery(range: .key("")))])) == .emptyKey)
  }

  @Test("no key twice on one way through a transaction")
  func duplicates() {
    #expect(TxnValidation.check(txn([put("a"), put("b")], [put("a")])) == nil)
    #expect(TxnValidation.check(txn([put("a"), put("a")])) == .duplicateKey)
    #expect(TxnValidation.check(txn([], [put("a"), put("a")])) == .duplicateKey)
    #expect(TxnValidation.check(txn([put("b"), delete("a", "c")])) == .duplicateKey)
    #expect(TxnValidation.check(txn([put("c"), delete("a", "c"), delete("b", "c")])) == nil)
    #expect(TxnValidation.check(txn([put("c"), delete("a", "\0")])) == nil)
    #expect(TxnValidation.check(txn([put("a"), .txn(txn([put("a")]))])) == .duplicateKey)
    #expect(TxnValidation.check(txn([.txn(txn([put("a")], [put("a")]))])) == nil)
    #expect(TxnValidation.check(txn([], [.txn(txn([put("a"), put("a")]))])) == .duplicateKey)
    #expect(TxnValidation.check(txn([.txn(txn([put("a")])), .txn(txn([], [put("a")]))])) == .duplicateKey)
    #expect(TxnValidation.check(txn([delete("a", "z"), .txn(txn([], [put("b")]))])) == .duplicateKey)
    #expect(TxnValidation.check(txn([.txn(txn([delete("b")])), put("b")])) == .duplicateKey)
  }

  @Test("a put conflicts with exactly the ranges that contain it, however they overlap")
  func overlappingRanges() {
    var commands = RandomCommands(seed: 1)
    for _ in 0..<2000 {
      let groups = (0..<3).map { _ in
        (0..<commands.random.below(4)).map { _ in
          KeyRange(start: commands.key(), end: .before(commands.key()))
        }
      }
      let deletes = groups.map { $0.map { TxnRequest.Operation.delete(DeleteRequest(range: $0)) } }
      let key = commands.key()

      let error = TxnValidation.check(
        txn(deletes[0] + [.txn(txn(deletes[1], deletes[2])), .put(PutRequest(key: key, value: []))]))

      #expect(
        error == (groups.joined().contains { $0.contains(key) } ? .duplicateKey : nil), "\(key) \(groups)")
    }
  }

  @Test("many puts beside many ranges take far less than the product", arguments: [false, true])
  func manyRanges(areNested: Bool) {
    func time(_ count: Int) -> Duration {
      let deletes = (0..<count).map { delete("\($0)/a", "\($0)/b") }
      let request = txn(
        (areNested ? deletes.map { .txn(txn([$0])) } : deletes) + (0..<count).map { put("\($0)/c") })
      return cpuTime { #expect(TxnValidation.check(request, maxOperations: 65_536) == nil) }
    }

    #expect(time(8000) < time(500) * 80)
  }

  @Test("not too many operations, and fewer within than without")
  func operations() {
    let many = (0..<128).map { put("k\($0)") }
    #expect(TxnValidation.check(txn(many)) == nil)
    #expect(TxnValidation.check(txn(many + [put("z")])) == .tooManyOperations)
    #expect(TxnValidation.check(txn([.txn(txn(many))])) == .tooManyOperations)
    #expect(TxnValidation.check(txn([.txn(txn(Array(many.dropLast())))])) == nil)
    var deep = txn([])
    for _ in 0..<200 { deep = txn([.txn(deep)]) }
    #expect(TxnValidation.check(deep, maxOperations: 1_000) == .tooManyOperations)
  }

  @Test("no invalid part, in any branch at any depth")
  func invalidParts() {
    var (withValue, withLease) = (PutRequest(key: [1], value: [2]), PutRequest("a", lease: 3))
    (withValue.ignoresValue, withLease.ignoresLease) = (true, true)
    let compares = ["a", ""].map { Compare(range: .key($0), result: .equal, target: .version(0)) }
    let parts: [(TxnRequest, KeyspaceError?)] = [
      (txn([put("a")]), nil), (txn([put("")]), .emptyKey), (txn([delete("")]), .emptyKey),
      (txn([.range(RangeQuery(range: .key("a")))]), nil),
      (txn([.range(RangeQuery(range: .key("")))]), .emptyKey),
      (TxnRequest(compares: compares, success: [], failure: []), .emptyKey),
      (txn([.put(withValue)]), .valueProvided), (txn([.put(withLease)]), .leaseProvided),
      (txn([put("a"), delete("a")]), .duplicateKey),
    ]
    for (part, error) in parts {
      var requests = [part]
      for depth in 0..<4 {
        for request in requests { #expect(TxnValidation.check(request) == error, "\(request)") }
        requests = requests.flatMap {
          [txn([put("\(depth)"), .txn($0)]), txn([], [.txn($0), put("\(depth)")])]
        }
      }
    }
  }
}
