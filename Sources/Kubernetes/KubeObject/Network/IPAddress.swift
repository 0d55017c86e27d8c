/// An IPv4 or IPv6 address.
///
/// An IPv4-mapped address such as `::ffff:10.0.0.1` is an IPv6 address; `unmapped` gives the IPv4 address in it.
package struct IPAddress: Hashable, Sendable {
  /// The raw values are those of a Service's `ipFamilies`.
  package enum Family: String, Sendable {
    case v4 = "IPv4"
    case v6 = "IPv6"

    package var bits: Int { self == .v4 ? 32 : 128 }
  }

  package let family: Family
  /// The address as a big-endian number.
  package let number: UInt128

  package init(_ family: Family, _ number: UInt128) {
    self.family = family
    self.number = number
  }

  /// Fails unless there are 4 or 16 bytes.
  package init?(bytes: [UInt8]) {
    guard bytes.count == 4 || bytes.count == 16 else { return nil }
    self.init(bytes.count == 4 ? .v4 : .v6, bytes.reduce(0) { $0 << 8 | UInt128($1) })
  }

  /// Parses dotted IPv4 without leading zeros, or IPv6 by RFC 4291 without a zone: what `inet_pton` accepts.
  package init?(_ text: some StringProtocol) {
    let text = Array(text.utf8)[...]
    guard let bytes = text.contains(UInt8(ascii: ":")) ? Self.ipv6(text) : Self.ipv4(text) else { return nil }
    self.init(bytes: bytes)
  }

  /// The 4 or 16 bytes, in network order.
  package var bytes: [UInt8] {
    stride(from: family.bits - 8, through: 0, by: -8).map { UInt8(truncatingIfNeeded: number >> $0) }
  }

  package var isIPv6: Bool { family == .v6 }

  /// The IPv4 address in an IPv4-mapped address; any other address unchanged.
  package var unmapped: IPAddress {
    isIPv6 && number >> 32 == 0xffff ? IPAddress(.v4, number & 0xffff_ffff) : self
  }

  /// 0.0.0.0 or ::.
  package var isUnspecified: Bool { number == 0 }
  /// 127.0.0.0/8 or ::1.
  package var isLoopback: Bool { isIPv6 ? number == 1 : number >> 24 == 127 }
  /// 169.254.0.0/16 or fe80::/10.
  package var isLinkLocal: Bool { isIPv6 ? (number >> 112) & 0xffc0 == 0xfe80 : number >> 16 == 0xa9fe }
  /// 224.0.0.0/4 or ff00::/8.
  package var isMulticast: Bool { isIPv6 ? number >> 120 == 0xff : number >> 28 == 0xe }
  /// 224.0.0.0/24, or IPv6 multicast of link-local scope.
  package var isLinkLocalMulticast: Bool {
    isIPv6 ? (number >> 112) & 0xff0f == 0xff02 : number >> 8 == 0xe0_0000
  }
  /// 255.255.255.255.
  package var isBroadcast: Bool { !isIPv6 && number == 0xffff_ffff }
  /// Whether it can name one machine beyond the local link. As in Go, private addresses count.
  package var isGlobalUnicast: Bool {
    !(isUnspecified || isLoopback || isLinkLocal || isMulticast || isBroadcast)
  }
}

/// IPv4 addresses sort before IPv6 addresses.
extension IPAddress: Comparable {
  package static func < (one: IPAddress, other: IPAddress) -> Bool {
    one.family == other.family ? one.number < other.number : other.isIPv6
  }
}

extension IPAddress {
  /// The canonical text, RFC 5952 for IPv6, which is written in hexadecimal throughout.
  package var text: String {
    let bytes = bytes
    if !isIPv6 { return bytes.map { "\($0)" }.joined(separator: ".") }
    let groups = stride(from: 0, to: 15, by: 2).map { UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]) }
    var best = 0..<0
    var start = 0
    while start < 8 {
      var end = start
      while end < 8 && groups[end] == 0 { end += 1 }
      if end - start > max(1, best.count) { best = start..<end }
      start = max(end, start + 1)
    }
    func hex(_ range: Range<Int>) -> String {
      groups[range].map { String($0, radix: 16) }.joined(separator: ":")
    }
    if best.isEmpty { return hex(0..<8) }
    return hex(0..<best.lowerBound) + "::" + hex(best.upperBound..<8)
  }

  /// The text that `inet_ntop` gives: as `text`, but IPv4-mapped and IPv4-compatible addresses end in dotted form.
  /// The storage keys of allocated Service addresses use it.
  package var mixedText: String {
    guard isIPv6 else { return text }
    let tail = IPAddress(.v4, number & 0xffff_ffff)
    if number >> 32 == 0xffff { return "::ffff:" + tail.text }
    if number >> 32 == 0, number >> 16 != 0 { return "::" + tail.text }
    return text
  }

  private static func ipv4(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    var bytes: [UInt8] = []
    for part in parts {
      guard (1...3).contains(part.count), part.count == 1 || part.first != UInt8(ascii: "0") else {
        return nil
      }
      var value = 0
      for digit in part {
        guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(digit) else { return nil }
        value = value * 10 + Int(digit - UInt8(ascii: "0"))
      }
      guard let byte = UInt8(exactly: value) else { return nil }
      bytes.append(byte)
    }
    return bytes
  }

  private static func ipv6(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    guard text.count <= 45 else { return nil }
    let colon = UInt8(ascii: ":")
    var gap: Int?
    var bytes: [UInt8] = []
    var rest = text
    if rest.starts(with: [colon, colon]) {
      gap = 0
      rest = rest.dropFirst(2)
      if rest.isEmpty { return [UInt8](repeating: 0, count: 16) }
    }
    while true {
      let end = rest.firstIndex(of: colon) ?? rest.endIndex
      let part = rest[rest.startIndex..<end]
      if end == rest.endIndex, part.contains(UInt8(ascii: ".")) {
        guard let tail = ipv4(part) else { return nil }
        bytes += tail
        break
      }
      guard (1...4).contains(part.count), let value = hexadecimal(part) else { return nil }
      bytes += [UInt8(value >> 8), UInt8(value & 0xff)]
      guard bytes.count <= 16 else { return nil }
      if end == rest.endIndex { break }
      rest = rest[rest.index(after: end)...]
      if rest.first == colon {
        guard gap == nil else { return nil }
        gap = bytes.count
        rest = rest.dropFirst()
        if rest.isEmpty { break }
      }
    }
    guard let gap else { return bytes.count == 16 ? bytes : nil }
    guard bytes.count <= 14 else { return nil }
    return Array(bytes[..<gap]) + [UInt8](repeating: 0, count: 16 - bytes.count) + Array(bytes[gap...])
  }

  private static func hexadecimal(_ text: ArraySlice<UInt8>) -> Int? {
    var value = 0
    for character in text {
      switch character {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): value = value << 4 | Int(character - UInt8(ascii: "0"))
      case UInt8(ascii: "a")...UInt8(ascii: "f"): value = value << 4 | Int(character - UInt8(ascii: "a") + 10)
      case UInt8(ascii: "A")...UInt8(ascii: "F"): value = value << 4 | Int(character - UInt8(ascii: "A") + 10)
      default: return nil
      }
    }
    return value
  }
}
