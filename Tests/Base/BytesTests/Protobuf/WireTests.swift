import Bytes
import Testing

@Suite struct WireTests {
  private func read<Value>(_ bytes: [UInt8], _ body: (inout WireReader) throws -> Value) rethrows -> Value {
    try bytes.withUnsafeBytes { buffer in
      var reader = WireReader(buffer)
      return try body(&reader)
    }
  }

  @Test func `the writer fills exactly the computed size, and omits only implicit zeros`() {
    let size = WireSize.field(Int64(150)) + WireSize.field(Int64(0)) + WireSize.explicitField(0)
    var bytes = [UInt8](repeating: 0xFF, count: size + WireSize.field([7, 8]))

    bytes.withUnsafeMutableBytes { target in
      WireWriter.fill(target) { writer in
        writer.field(0x08, Int64(150))
        writer.field(0x10, Int64(0))
        writer.explicitField(0x18, 0)
        writer.field(0x22, [7, 8])
      }
    }

    #expect(bytes == [0x08, 0x96, 0x01, 0x18, 0x00, 0x22, 0x02, 7, 8])
  }

  @Test(arguments: [0, 1, 127, 128, 1 << 35, UInt64.max])
  func `a varint is read as it was written`(value: UInt64) throws {
    var bytes: [UInt8] = []
    Varint.encode(value) { bytes.append($0) }

    #expect(bytes.count == WireSize.varint(value))
    #expect(try read(bytes) { try $0.varint() } == value)
  }

  @Test func `a fixed64 is little-endian at any alignment`() throws {
    let value = try read([0x09, 1, 0, 0, 0, 0, 0, 0, 2]) { reader in
      _ = try reader.tag()
      return try reader.fixed64()
    }

    #expect(value == 0x0200_0000_0000_0001)
  }

  @Test(
    arguments: [
      ([0x00], WireError.malformedTag), ([0x0E], .malformedTag), ([0x0B, 0x14], .malformedTag),
      ([0x08, 0x80], .truncated), ([0x0A, 0x02, 0x00], .truncated), ([0x0B], .truncated),
      ([0x0A] + [UInt8](repeating: 0xFF, count: 9) + [0x01], .truncated),
      ([0x08] + [UInt8](repeating: 0xFF, count: 9) + [0x02], .malformedVarint),
      ([UInt8](repeating: 0x0B, count: 65), .nestedTooDeep),
    ] as [([UInt8], WireError)])
  func `malformed input throws`(bytes: [UInt8], expected: WireError) {
    #expect(throws: expected) { try read(bytes) { reader in try reader.skip(try reader.tag()) } }
  }

  @Test func `a group is skipped as an unknown field, but is not a value`() throws {
    let bytes: [UInt8] = [0x0B, 0x10, 0x01, 0x0C]

    let isAtEnd = try read(bytes) { reader in
      try reader.skip(try reader.tag())
      return reader.isAtEnd
    }

    #expect(isAtEnd)
    #expect(throws: WireError.malformedTag) {
      try read(bytes) { reader in try reader.skipValue(ofType: try reader.tag().type) }
    }
  }
}
