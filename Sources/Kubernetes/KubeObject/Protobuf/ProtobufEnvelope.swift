internal import Bytes
package import KubeSchema

extension Protobuf {
  /// What stands before every protobuf object that goes over the wire or into the store.
  package static let magic: [UInt8] = [0x6B, 0x38, 0x73, 0x00]

  /// `runtime.Unknown`: what an object is, and its bytes.
  package struct Envelope: Sendable {
    package let kind: GroupVersionKind
    /// The message's place in the bytes.
    package let raw: Range<Int>
    package let contentType: String
  }

  /// - likely: spares making the kind's names anew where it is that one.
  package static func open(_ bytes: [UInt8], likely: GroupVersionKind? = nil) throws(CodecError) -> Envelope {
    guard bytes.starts(with: magic) else {
      throw CodecError(
        "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]")
    }
    return try bytes.withUnsafeBufferPointer { (buffer) throws(CodecError) in try read(buffer, likely) }
  }

  private static func read(
    _ bytes: UnsafeBufferPointer<UInt8>, _ likely: GroupVersionKind?
  ) throws(CodecError) -> Envelope {
    var reader = KubeWireReader(bytes, 4..<bytes.count)
    var apiVersion = 0..<0
    var kind = 0..<0
    var raw = bytes.count..<bytes.count
    var contentType = ""
    while !reader.isAtEnd {
      switch try reader.tag() {
      case (1, 2):
        var inner = KubeWireReader(bytes, try reader.block())
        while !inner.isAtEnd {
          switch try inner.tag() {
          case (1, 2): apiVersion = try inner.block()
          case (2, 2): kind = try inner.block()
          case (_, let wire): try inner.skipValue(ofType: wire)
          }
        }
      case (2, 2): raw = try reader.block()
      case (4, 2): contentType = reader.string(in: try reader.block())
      case (_, let wire): try reader.skipValue(ofType: wire)
      }
    }
    if let likely, exactly(likely.kind, bytes[kind]), exactly(likely.apiVersion, bytes[apiVersion]) {
      return Envelope(kind: likely, raw: raw, contentType: contentType)
    }
    return Envelope(
      kind: GroupVersionKind(apiVersion: reader.string(in: apiVersion), kind: reader.string(in: kind)),
      raw: raw,
      contentType: contentType)
  }

  package static func envelope(
    _ object: JSONValue, kind: GroupVersionKind, type: TypeID
  ) throws(CodecError) -> [UInt8] {
    var bytes = TextBuffer(capacity: 4096)
    begin(kind, &bytes)
    try bytes.appendBlock(2) { (bytes) throws(CodecError) in try encode(object, as: type, into: &bytes) }
    end(&bytes)
    return bytes.array
  }

  /// What stands before and after a message of so many bytes, for those who write it piece by piece.
  package static func envelope(around length: Int, kind: GroupVersionKind) -> (head: [UInt8], end: [UInt8]) {
    var head = TextBuffer()
    begin(kind, &head)
    head.append(tag: 2, wire: 2)
    head.append(varint: UInt64(length))
    var tail = TextBuffer()
    end(&tail)
    return (head.array, tail.array)
  }

  /// A message that has one field, a text or a message. Messages are joined by appending them.
  package static func field(_ number: Int, _ content: ArraySlice<UInt8>) -> [UInt8] {
    var bytes = TextBuffer(capacity: content.count + 8)
    content.withUnsafeBufferPointer { bytes.appendField(number, $0) }
    return bytes.array
  }

  /// What stands before the content in such a message.
  package static func fieldHead(_ number: Int, length: Int) -> [UInt8] {
    var bytes = TextBuffer(capacity: 16)
    bytes.append(tag: number, wire: 2)
    bytes.append(varint: UInt64(length))
    return bytes.array
  }

  /// Of a message that is there already.
  package static func envelope(raw: [UInt8], kind: GroupVersionKind) -> [UInt8] {
    var bytes = TextBuffer(capacity: raw.count + 128)
    begin(kind, &bytes)
    raw.withUnsafeBufferPointer { bytes.appendField(2, $0) }
    end(&bytes)
    return bytes.array
  }

  private static func begin(_ kind: GroupVersionKind, _ bytes: inout TextBuffer) {
    for byte in magic { bytes.append(byte) }
    bytes.appendBlock(1) { bytes in
      bytes.appendText(1, kind.apiVersion)
      bytes.appendText(2, kind.kind)
    }
  }

  /// Go writes the two texts that follow even when they are empty.
  private static func end(_ bytes: inout TextBuffer) {
    bytes.appendText(3, "")
    bytes.appendText(4, "")
  }

  /// The message with another resource version in its metadata.
  package static func raw(
    _ raw: ArraySlice<UInt8>, resourceVersion: String
  ) throws(CodecError) -> [UInt8] {
    let message = try VersionedMessage(raw, resourceVersion: resourceVersion)
    var bytes: [UInt8] = []
    bytes.reserveCapacity(message.count)
    message.append(to: &bytes)
    return bytes
  }
}

extension GroupVersionKind {
  /// `apiVersion` as objects have it.
  package init(apiVersion: String, kind: String) {
    guard let slash = apiVersion.utf8.firstIndex(of: UInt8(ascii: "/")) else {
      self.init(group: "", version: apiVersion, kind: kind)
      return
    }
    let version = apiVersion[apiVersion.utf8.index(after: slash)...]
    self.init(group: String(apiVersion[..<slash]), version: String(version), kind: kind)
  }
}
