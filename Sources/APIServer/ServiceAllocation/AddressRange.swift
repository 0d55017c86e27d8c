package import KubeObject

/// A range that services get their addresses from. Its beginning is left to those who ask for a certain
/// address, so that these seldom find theirs taken (KEP-3070).
package struct AddressRange: Sendable, Hashable {
  package let text: String
  package let family: IPAddress.Family
  /// The first and last that can be given: not the network's own, nor IPv4's broadcast.
  package let first: UInt128
  package let last: UInt128
  /// Where those begin that are given to whoever asks for none.
  package let firstDynamic: UInt128

  /// nil for what is no `ADDRESS/BITS`, or has no address to give.
  package init?(_ text: String) {
    // Not `CIDR(text)`: a configured prefix length may have a sign.
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(parts[0]), let bits = Int(parts[1]),
      let cidr = CIDR(address: address, prefix: bits)
    else { return nil }
    let base = cidr.network.number
    // An IPv6 range of 2^64 and more is used up to there, as upstream does.
    let end = base + min(cidr.hostMask, UInt128(UInt64.max))
    self.text = text
    family = address.family
    first = base &+ 1
    last = family == .v4 && end > base ? end - 1 : end
    guard first > base, last >= first else { return nil }
    let size = end - base + 1
    let kept: UInt128 = size <= 16 ? 0 : min(max(16, size / 16), 256)
    firstDynamic = min(first + kept, last)
  }

  package func contains(_ address: IPAddress) -> Bool {
    address.family == family && address.number >= first && address.number <= last
  }

  /// What to try, one after the other, for a service that asks for none: from a random one round the dynamic
  /// part, then those that are kept for others.
  package func candidates(random: UInt64) -> some Sequence<IPAddress> {
    let span = last - firstDynamic + 1
    let start = UInt128(random) % span
    let dynamic = Wrapped(from: firstDynamic, start: start, count: span)
    let kept = Wrapped(from: first, start: 0, count: firstDynamic - first)
    return [dynamic, kept].lazy.joined().map { IPAddress(family, $0) }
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
