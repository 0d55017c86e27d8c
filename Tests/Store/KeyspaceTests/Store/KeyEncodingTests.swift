import Bytes
import Testing

@testable import Keyspace

@Suite struct KeyEncodingTests {
  @Test func `encoded keys keep the order of keys, and none begins another`() {
    var numbers = SplitMix64(seed: 7)
    var keys: [[UInt8]] = []
    for _ in 0..<60 {
      let length = Int.random(in: 0..<6, using: &numbers)
      keys.append((0..<length).map { _ in [0, 1, 2, 254, 255].randomElement(using: &numbers)! })
    }
    for left in keys {
      for right in keys where left != right {
        let (a, b) = (encoded(left), encoded(right))
        #expect(a.lexicographicallyPrecedes(b) == left.lexicographicallyPrecedes(right))
        #expect(!b.starts(with: a))
      }
      var decoded: [UInt8] = []
      let isKey = encoded(left).withUnsafeBytes { KeyEncoding.decode($0, into: &decoded) }
      #expect(isKey && decoded == left)
    }
  }

  @Test(arguments: [[], [7], [7, 255, 0, 9]] as [[UInt8]])
  func `a padded key has each zero escaped, and is decoded behind what was there`(head: [UInt8]) {
    let key = head + [UInt8](repeating: 0, count: 256)

    let bytes = encoded(key)
    var decoded: [UInt8] = [0, 5]
    let isKey = bytes.withUnsafeBytes { KeyEncoding.decode($0, into: &decoded) }

    #expect(bytes == key.flatMap { $0 == 0 ? [0, 255] : [$0] } + [0, 1])
    #expect(isKey && decoded == [0, 5] + key)
  }

  @Test func `bytes that encode no key are refused`() {
    for bytes: [UInt8] in [[], [1], [0], [0, 0, 1], [5, 0, 2, 0, 1], [0, 255], [7, 0, 0], [7, 1]] {
      var decoded: [UInt8] = []
      #expect(!bytes.withUnsafeBytes { KeyEncoding.decode($0, into: &decoded) })
    }
  }

  private func encoded(_ key: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    KeyEncoding.encode(key, into: &result)
    return result
  }

  @Test func `a key is not equal to its prefix`() {
    #expect([UInt8]([1, 2]).withUnsafeBytes { !equal(UnsafeRawBufferPointer(rebasing: $0[..<1]), $0) })
  }
}
