import Bytes
import Testing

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

  @Test func `a reader of a part does not pass its end`() throws {
    var outer = ByteReader([2, 5, 1, 1, 1, 1, 1, 1])
    var inner = ByteReader(try outer.prefixedShared())

    #expect(throws: ByteReaderError.truncated(needed: 5, available: 1)) { try inner.prefixedShared() }
  }
}
