#if canImport(Glibc)
  internal import Glibc
#endif

/// An address of either family, as a number.
package struct NetworkAddress: Sendable, Hashable, Comparable {
  package enum Family: String, Sendable {
    case v4 = "IPv4"
    case v6 = "IPv6"

    package var bits: Int { self == .v4 ? 32 : 128 }
  }

  package let family: Family
  package let number: UInt128

  package init(_ family: Family, _ number: UInt128) {
    self.family = family
    self.number = number
  }

  package init?(_ text: String) {
    var bytes = [UInt8](repeating: 0, count: 16)
    if inet_pton(AF_INET, text, &bytes) == 1 {
      self.init(.v4, Self.number(bytes[..<4]))
    } else if inet_pton(AF_INET6, text, &bytes) == 1 {
      self.init(.v6, Self.number(bytes[...]))
    } else {
      return nil
    }
  }

  private static func number(_ bytes: ArraySlice<UInt8>) -> UInt128 {
    bytes.reduce(0) { $0 << 8 | UInt128($1) }
  }

  /// RFC 5952, as objects and their names carry it.
  package var text: String {
    let count = family.bits / 8
    var bytes = (0..<count).map { UInt8(truncatingIfNeeded: number >> UInt128(8 * (count - 1 - $0))) }
    var text = [CChar](repeating: 0, count: 64)
    guard inet_ntop(family == .v4 ? AF_INET : AF_INET6, &bytes, &text, 64) != nil else { return "" }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  package static func < (one: Self, other: Self) -> Bool { one.number < other.number }
}

/// A range that services get their addresses from. Its beginning is left to those who ask for a certain
/// address, so that these seldom find theirs taken (KEP-3070).
package struct AddressRange: Sendable, Hashable {
  package let text: String
  package let family: NetworkAddress.Family
  /// The first and last that can be given: not the network's own, nor IPv4's broadcast.
  package let first: UInt128
  package let last: UInt128
  /// Where those begin that are given to whoever asks for none.
  package let firstDynamic: UInt128

  /// nil for what is no `ADDRESS/BITS`, or has no address to give.
  package init?(_ cidr: String) {
    let parts = cidr.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = NetworkAddress(String(parts[0])), let bits = Int(parts[1]),
      bits >= 0, bits <= address.family.bits
    else { return nil }
    let free = address.family.bits - bits
    // An IPv6 range of 2^64 and more is used up to there, as upstream does.
    let mask = free >= 128 ? UInt128.max : (UInt128(1) << UInt128(free)) - 1
    let base = address.number & ~mask
    let end = base + min(mask, UInt128(UInt64.max))
    text = cidr
    family = address.family
    first = base &+ 1
    last = family == .v4 && end > base ? end - 1 : end
    guard first > base, last >= first else { return nil }
    let size = end - base + 1
    let kept: UInt128 = size <= 16 ? 0 : min(max(16, size / 16), 256)
    firstDynamic = min(first + kept, last)
  }

  package func contains(_ address: NetworkAddress) -> Bool {
    address.family == family && address.number >= first && address.number <= last
  }

  /// What to try, one after the other, for a service that asks for none: from a random one round the dynamic
  /// part, then those that are kept for others.
  package func candidates(random: UInt64) -> some Sequence<NetworkAddress> {
    let span = last - firstDynamic + 1
    let start = UInt128(random) % span
    let dynamic = Wrapped(from: firstDynamic, start: start, count: span)
    let kept = Wrapped(from: first, start: 0, count: firstDynamic - first)
    return [dynamic, kept].lazy.joined().map { NetworkAddress(family, $0) }
  }

  private struct Wrapped: Sequence, IteratorProtocol {
    let from: UInt128
    let start: UInt128
    let count: UInt128
    var given: UInt128 = 0

    init(from: UInt128, start: UInt128, count: UInt128) {
      (self.from, self.start, self.count) = (from, start, count)
    }

    mutating func next() -> UInt128? {
      guard given < count else { return nil }
      defer { given += 1 }
      return from + (start + given) % count
    }
  }
}
