/// A message to or from the kernel (RFC 3549): a fixed header that depends on its type, and then attributes.
package struct NetlinkMessage: Equatable, Sendable {
  package struct Flags: OptionSet, Sendable {
    package var rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    static let request = Self(rawValue: 0x1)
    static let dump = Self(rawValue: 0x300)
    package static let replace = Self(rawValue: 0x100)
    package static let create = Self(rawValue: 0x400)
  }

  static let headerSize = 16
  static let errorType: UInt16 = 2
  static let doneType: UInt16 = 3
  private static let nestedFlag: UInt16 = 0x8000

  package var type: UInt16
  package var flags: Flags
  /// The fixed header and the attributes.
  package private(set) var payload: [UInt8]

  /// `header` is the fixed header, such as `struct ifaddrmsg`.
  package init(type: UInt16, flags: Flags = [], header: [UInt8]) {
    self.type = type
    self.flags = flags
    payload = header
  }

  /// Parses one datagram. Whatever follows a malformed message is left out.
  package static func parse(_ bytes: [UInt8]) -> [NetlinkMessage] {
    var messages: [NetlinkMessage] = []
    var rest = bytes[...]
    while let length = rest.hostInteger(at: 0, as: UInt32.self).map({ Int($0) }),
      length >= headerSize, length <= rest.count
    {
      let message = NetlinkMessage(
        type: rest.hostInteger(at: 4) ?? 0, flags: Flags(rawValue: rest.hostInteger(at: 6) ?? 0),
        header: Array(rest.prefix(length).dropFirst(headerSize)))
      messages.append(message)
      rest = rest.dropFirst(aligned(length))
    }
    return messages
  }

  package func attributes(afterHeaderOf size: Int) -> NetlinkAttributes {
    NetlinkAttributes(payload.dropFirst(size))
  }

  package mutating func add(_ attribute: UInt16, _ value: some Collection<UInt8>) {
    append(attribute) { $0.payload += value }
  }

  package mutating func add(_ attribute: UInt16, text: String) { add(attribute, Array(text.utf8) + [0]) }

  /// Adds an attribute that holds those which `body` adds. They must be smaller than 64 KiB together.
  package mutating func nest(_ attribute: UInt16, _ body: (inout Self) -> Void) {
    append(attribute | Self.nestedFlag, body)
  }

  private mutating func append(_ attribute: UInt16, _ body: (inout Self) -> Void) {
    let start = payload.count
    payload += [0, 0]
    payload += attribute.hostBytes
    body(&self)
    payload.replaceSubrange(start..<start + 2, with: UInt16(payload.count - start).hostBytes)
    payload += repeatElement(0, count: Self.aligned(payload.count) - payload.count)
  }

  func write(into bytes: inout [UInt8]) {
    bytes += UInt32(Self.headerSize + payload.count).hostBytes
    bytes += type.hostBytes
    bytes += flags.union(.request).rawValue.hostBytes
    // With one request at a time, neither a sequence number nor the sender's port is needed.
    bytes += repeatElement(0, count: 8)
    bytes += payload
    bytes += repeatElement(0, count: Self.aligned(payload.count) - payload.count)
  }

  static func aligned(_ length: Int) -> Int { (length + 3) & ~3 }
}
