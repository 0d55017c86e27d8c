import Testing

@testable import Bytes

@Suite struct SharedBytesTests {
  @Test func `a part of a part is indexed from 0, and shares the array`() throws {
    let whole = SharedBytes([9, 4, 8, 2, 6, 7, 9])
    var outer = ByteReader(whole, from: 1)
    var inner = ByteReader(try outer.prefixedShared(), from: 1)

    let part = try inner.prefixedShared()

    #expect(
      part == [6, 7] && part[0] == 6 && part.array == [6, 7]
        && part.hashValue == SharedBytes([6, 7]).hashValue)
    #expect(part.sharesStorage(with: whole) && part.retainedBytes == 7)
    #expect(inner.offset == 4 && inner.isAtEnd && outer.restShared() == [9])
  }

  /// The parts have equal lengths, starts or arrays in all combinations.
  @Test func `parts are equal exactly if their bytes are`() throws {
    let arrays: [[UInt8]] = [[0, 0, 1, 0], [0, 0, 1, 1], [1, 0, 1, 0]]
    var parts: [SharedBytes] = []
    for array in arrays {
      for start in 0...array.count {
        for end in start...array.count { parts.append(SharedBytes(array, start..<end)) }
      }
    }

    for one in parts {
      #expect(parts.map { $0 == one } == parts.map { $0.array == one.array })
    }
  }

  @Test func `a reader of a part does not pass its end`() throws {
    var outer = ByteReader([2, 5, 1, 1, 1, 1, 1, 1])
    var inner = ByteReader(try outer.prefixedShared())

    #expect(throws: ByteReaderError.truncated(needed: 5, available: 1)) { try inner.prefixedShared() }
  }
}
