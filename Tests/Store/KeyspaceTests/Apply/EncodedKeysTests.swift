import Bytes
import Testing

@testable import Keyspace

@Suite struct EncodedKeysTests {
  private static let put = PutRequest(key: [4, 5], value: [6])
  private static let update = Command.txn(
    TxnRequest(
      compares: [Compare(range: KeyRange(start: [1, 2, 3], end: .single), result: .equal, target: .mod(9))],
      success: [.put(put)], failure: []))

  private func firstKey(of bytes: [UInt8]) -> [UInt8]? {
    let payload = SharedBytes([0xFF] + bytes)
    return payload.firstKey(ofCommandAt: 1).map { payload.part($0).array }
  }

  @Test func `the first key is that of a put, or the one that a transaction compares`() throws {
    let unconditional = Command.txn(TxnRequest(compares: [], success: [.put(Self.put)], failure: []))
    let commands = [.put(Self.put), Self.update, unconditional, .leaseRevoke(id: 1)]

    let keys = try commands.map { firstKey(of: try CommandCodec.encode($0)) }

    #expect(keys == [[4, 5], [1, 2, 3], nil, nil])
  }

  @Test func `a command that is cut short has no key until all of it is there`() throws {
    let bytes = try CommandCodec.encode(Self.update)

    let keys = bytes.indices.map { firstKey(of: Array(bytes[..<$0])) }

    #expect(keys.drop { $0 == nil }.allSatisfy { $0 == [1, 2, 3] } && keys.last == [1, 2, 3])
  }
}
