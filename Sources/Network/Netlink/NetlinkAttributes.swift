/// The attributes of a message, or those nested in another attribute. Whatever follows a malformed one is left out.
package struct NetlinkAttributes: Sequence, IteratorProtocol, Sendable {
  private static let typeMask: UInt16 = 0x3fff

  private var rest: ArraySlice<UInt8>

  package init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  package mutating func next() -> (type: UInt16, value: ArraySlice<UInt8>)? {
    guard let length = rest.hostInteger(at: 0, as: UInt16.self).map({ Int($0) }),
      let type = rest.hostInteger(at: 2, as: UInt16.self), length >= 4, length <= rest.count
    else { return nil }
    defer { rest = rest.dropFirst(NetlinkMessage.aligned(length)) }
    return (type & Self.typeMask, rest.prefix(length).dropFirst(4))
  }

  package subscript(type: UInt16) -> ArraySlice<UInt8>? { first { $0.type == type }?.value }

  /// Empty if the attribute is missing.
  package func nested(_ type: UInt16) -> NetlinkAttributes { NetlinkAttributes(self[type] ?? []) }

  package func text(_ type: UInt16) -> String? {
    self[type].map { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
  }

  /// An integer in network byte order, as netfilter sends them.
  package func bigEndian<Value: FixedWidthInteger>(_ type: UInt16) -> Value? {
    self[type]?.hostInteger(at: 0, as: Value.self).map { Value(bigEndian: $0) }
  }
}

extension FixedWidthInteger {
  package var hostBytes: [UInt8] { withUnsafeBytes(of: self) { Array($0) } }
}

extension ArraySlice<UInt8> {
  /// The integer in host byte order at an offset from the start, or nil if the slice is too short.
  package func hostInteger<Value: FixedWidthInteger>(at offset: Int, as: Value.Type = Value.self) -> Value? {
    guard offset + MemoryLayout<Value>.size <= count else { return nil }
    var value = Value.zero
    Swift.withUnsafeMutableBytes(of: &value) { $0.copyBytes(from: dropFirst(offset).prefix($0.count)) }
    return value
  }
}
