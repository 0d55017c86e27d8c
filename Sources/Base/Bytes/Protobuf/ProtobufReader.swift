public typealias WireReader = ProtobufReader<WireError>

/// Reads the fields of one protobuf message in place (https://protobuf.dev/programming-guides/encoding/).
///
/// Malformed input makes it throw, never trap. It is `public` and inlinable for the same reason as
/// ``ByteReader``.
///
/// Invariant: `0 <= position <= end <= base.count`.
public struct ProtobufReader<Failure: WireFailure> {
  public typealias Field = (number: Int, type: Int)

  /// The maximum nesting of messages and groups. A txn within a txn takes two levels.
  @inlinable public static var depthLimit: Int { 64 }

  @usableFromInline let base: UnsafeRawBufferPointer
  @usableFromInline var position: Int
  @usableFromInline let end: Int
  @usableFromInline let depth: Int

  @inlinable public init(_ base: UnsafeRawBufferPointer) {
    self.init(base, 0..<base.count, depth: 0)
  }

  /// Creates a reader of the message in `range`. Offsets and ranges that it returns refer to all of `bytes`.
  @inlinable public init(_ bytes: UnsafeBufferPointer<UInt8>, _ range: Range<Int>) {
    self.init(UnsafeRawBufferPointer(bytes), range, depth: 0)
  }

  @inlinable init(_ base: UnsafeRawBufferPointer, _ range: Range<Int>, depth: Int) {
    assert(range.lowerBound >= 0 && range.upperBound <= base.count, "a message outside of its buffer")
    self.base = base
    position = range.lowerBound
    end = range.upperBound
    self.depth = depth
  }

  @inlinable public var offset: Int { position }
  @inlinable public var isAtEnd: Bool { position >= end }

  /// Reads the number and the wire type of the next field.
  @inlinable public mutating func tag() throws(Failure) -> Field {
    let tag = try varint()
    guard tag >> 3 > 0, tag >> 3 < 1 << 29 else { throw .illegalFieldNumber(tag >> 3) }
    return (Int(tag >> 3), Int(tag & 7))
  }

  /// Reads the next tag, or returns nil at the end of the message.
  @inlinable public mutating func field() throws(Failure) -> Field? {
    isAtEnd ? nil : try tag()
  }

  @inlinable @inline(__always)
  public mutating func varint() throws(Failure) -> UInt64 {
    // Most tags and lengths are one byte.
    guard position < end, base[position] < 0x80 else { return try longVarint() }
    position &+= 1
    return UInt64(base[position &- 1])
  }

  @inlinable @inline(never)
  mutating func longVarint() throws(Failure) -> UInt64 {
    var value: UInt64 = 0
    var shift: UInt64 = 0
    while position < end {
      let byte = base[position]
      position += 1
      if shift == 63 && byte > 1 { throw .malformedVarint }
      value |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return value }
      shift += 7
    }
    throw .truncated
  }

  @inlinable public mutating func int64() throws(Failure) -> Int64 {
    Int64(bitPattern: try varint())
  }

  @inlinable public mutating func bool() throws(Failure) -> Bool {
    try varint() != 0
  }

  /// Reads an enum's value. Protobuf truncates longer varints to 32 bits.
  @inlinable public mutating func enumeration() throws(Failure) -> Int32 {
    Int32(truncatingIfNeeded: try varint())
  }

  @inlinable public mutating func fixed64() throws(Failure) -> UInt64 {
    UInt64(littleEndian: base.loadUnaligned(fromByteOffset: try advance(8).lowerBound, as: UInt64.self))
  }

  /// Reads a length-delimited value (a string, bytes or a message) and returns where its content lies.
  @inlinable public mutating func block() throws(Failure) -> Range<Int> {
    try advance(try varint())
  }

  @inlinable public mutating func bytes() throws(Failure) -> [UInt8] {
    bytes(in: try block())
  }

  /// Copies a range that ``block()`` returned.
  @inlinable package func bytes(in range: Range<Int>) -> [UInt8] {
    Array(UnsafeRawBufferPointer(rebasing: base[range]))
  }

  /// Decodes a range that ``block()`` returned, replacing invalid UTF-8.
  @inlinable public func string(in range: Range<Int>) -> String {
    String(decoding: UnsafeRawBufferPointer(rebasing: base[range]), as: UTF8.self)
  }

  /// Returns a reader of the nested message at this position, and moves past it.
  @inlinable public mutating func message() throws(Failure) -> Self {
    guard depth < Self.depthLimit else { throw .nestedTooDeep }
    return Self(base, try block(), depth: depth + 1)
  }

  /// Skips a value of any wire type except the deprecated groups, which it rejects.
  @inlinable public mutating func skipValue(ofType type: Int) throws(Failure) {
    switch type {
    case 0: _ = try varint()
    case 1: _ = try advance(8)
    case 2: _ = try block()
    case 5: _ = try advance(4)
    default: throw .illegalWireType(type)
    }
  }

  /// Skips the value of an unknown field, including a group with all that it contains.
  @inlinable public mutating func skip(_ field: Field) throws(Failure) {
    var openGroups: [Int] = []
    var field = field
    while true {
      switch field.type {
      case 3:
        guard depth + openGroups.count < Self.depthLimit else { throw .nestedTooDeep }
        openGroups.append(field.number)
      case 4:
        guard openGroups.popLast() == field.number else { throw .illegalWireType(field.type) }
      default: try skipValue(ofType: field.type)
      }
      if openGroups.isEmpty { return }
      field = try tag()
    }
  }

  @inlinable mutating func advance(_ count: UInt64) throws(Failure) -> Range<Int> {
    guard count <= UInt64(end - position) else { throw .truncated }
    let start = position
    position += Int(count)
    return start..<position
  }
}
