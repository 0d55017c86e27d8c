internal import Bytes

/// An object's message with another resource version. Its length is known before anything is copied, which a list
/// needs of all its items.
package struct VersionedMessage {
  /// Where a field stands, or else where it belongs. Both ranges are then empty.
  private struct Place {
    let field: Range<Int>
    let content: Range<Int>

    /// Of a field that stands several times, the last counts.
    init(of wanted: Int, in range: Range<Int>, _ bytes: UnsafeBufferPointer<UInt8>) throws(CodecError) {
      var reader = KubeWireReader(bytes, range)
      var found: (field: Range<Int>, content: Range<Int>)?
      while !reader.isAtEnd {
        let start = reader.offset
        let (number, wire) = try reader.tag()
        if number == wanted, wire == 2 {
          let content = try reader.block()
          found = (start..<reader.offset, content)
        } else {
          if number > wanted, found == nil { found = (start..<start, start..<start) }
          try reader.skipValue(ofType: wire)
        }
      }
      let end = range.upperBound..<range.upperBound
      (field, content) = found ?? (end, end)
    }
  }

  private static let metadataNumber = 1
  private static let versionNumber = 6
  private static let itemsNumber = 2

  private let raw: ArraySlice<UInt8>
  private let resourceVersion: String
  private let metadata: Place
  private let version: Place

  package init(_ raw: ArraySlice<UInt8>, resourceVersion: String) throws(CodecError) {
    self.raw = raw
    self.resourceVersion = resourceVersion
    (metadata, version) = try raw.withUnsafeBufferPointer { (bytes) throws(CodecError) in
      let metadata = try Place(of: Self.metadataNumber, in: bytes.indices, bytes)
      return (metadata, try Place(of: Self.versionNumber, in: metadata.content, bytes))
    }
  }

  private var metadataCount: Int {
    metadata.content.count - version.field.count + Self.fieldCount(resourceVersion.utf8.count)
  }

  var count: Int { raw.count - metadata.field.count + Self.fieldCount(metadataCount) }

  /// What `appendAsItem` appends.
  package var itemCount: Int { Self.fieldCount(count) }

  func append(to bytes: inout [UInt8]) {
    raw.withUnsafeBufferPointer { raw in
      bytes += raw.extracting(..<metadata.field.lowerBound)
      Self.begin(Self.metadataNumber, length: metadataCount, in: &bytes)
      bytes += raw.extracting(metadata.content.lowerBound..<version.field.lowerBound)
      Self.begin(Self.versionNumber, length: resourceVersion.utf8.count, in: &bytes)
      resourceVersion.withBytes { bytes += $0 }
      bytes += raw.extracting(version.field.upperBound...)
    }
  }

  /// Appends it as one of a list's `items`.
  package func appendAsItem(to bytes: inout [UInt8]) {
    Self.begin(Self.itemsNumber, length: count, in: &bytes)
    append(to: &bytes)
  }

  /// With a tag of one byte, and seven bits of the length in each further one.
  private static func fieldCount(_ length: Int) -> Int {
    1 + (Int.bitWidth - (length | 1).leadingZeroBitCount + 6) / 7 + length
  }

  private static func begin(_ number: Int, length: Int, in bytes: inout [UInt8]) {
    bytes.append(UInt8(number << 3 | 2))
    Varint.encode(UInt64(length)) { bytes.append($0) }
  }
}
