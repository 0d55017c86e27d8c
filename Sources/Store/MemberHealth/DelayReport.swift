package import Bytes

/// What a member tells its peers about its own speed, in nanoseconds. See `DelayComparison`.
package struct DelayReport: Hashable, Sendable {
  /// Hash reports are of kind 1, and lineages of kind 2.
  private static let kind: UInt8 = 3

  /// The delay that it has had all the time lately.
  package var sustained: UInt64
  /// The longest delay that it has had more than once lately.
  package var longest: UInt64

  package init(sustained: UInt64, longest: UInt64) {
    self.sustained = sustained
    self.longest = longest
  }

  package var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(Self.kind)
    writer.varint(sustained)
    writer.varint(longest)
    return writer.bytes
  }

  /// Further bytes are ignored, so that a later release can add fields.
  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    guard try reader.fixed(UInt8.self) == Self.kind else { throw .invalid("not a delay report") }
    sustained = try reader.varint()
    longest = try reader.varint()
  }
}
