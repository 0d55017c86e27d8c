import KubeStorage
import Testing

@testable import WatchCache

@Suite struct ByteOrderTests {
  @Test func `all short keys compare like arrays, and a prefix ends after its last key`() {
    let bytes: [UInt8] = [0, 1, 2, 0xFE, 0xFF]
    let keys: [[UInt8]] = [[]] + bytes.flatMap { first in [[first]] + bytes.map { [first, $0] } }
    for (left, key) in keys.enumerated() {
      for (right, prefix) in keys.enumerated() {
        let isBeforeEnd = ByteOrder.end(of: prefix).map { key.lexicographicallyPrecedes($0) } ?? true
        let begins = key.starts(with: prefix)

        #expect(ByteOrder.compare(key, prefix).signum() == (left - right).signum())
        #expect(ByteOrder.begins(key, with: prefix) == begins && isBeforeEnd == (begins || left < right))
      }
    }
  }
}
