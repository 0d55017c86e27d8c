internal import HostNetworking
package import KubeObject

/// The addresses that Services of type LoadBalancer can get.
package struct AddressPool: Sendable {
  package struct Invalid: Error, CustomStringConvertible {
    package let description: String
  }

  private var ranges: [ClosedRange<IPAddress>] = []
  private var excluded: Set<IPAddress> = []

  /// Returns the pool without this address, which is the API's.
  package func excluding(_ address: IPAddress) -> AddressPool {
    var pool = self
    pool.excluded.insert(address.unmapped)
    return pool
  }

  func excludes(_ address: IPAddress) -> Bool { excluded.contains(address) }

  /// Parses comma-separated CIDRs, `FIRST-LAST` ranges and single addresses.
  package init(_ text: String) throws(Invalid) {
    for item in text.split(separator: ",") {
      guard let range = Self.range(String(item)) else {
        throw Invalid(
          description: "expected a range such as 192.0.2.0/28 or 192.0.2.10-192.0.2.20, not '\(item)'")
      }
      guard range.lowerBound.isRoutable, range.upperBound.isRoutable else {
        throw Invalid(description: "other machines cannot reach the addresses of '\(item)'")
      }
      guard !ranges.contains(where: range.overlaps) else {
        throw Invalid(description: "'\(item)' overlaps another range")
      }
      ranges.append(range)
    }
  }

  private static func range(_ text: String) -> ClosedRange<IPAddress>? {
    if let cidr = CIDR(text) {
      // The ends of a block may be the network and broadcast addresses of the nodes' link.
      let margin: UInt128 = cidr.hostMask > 1 ? 1 : 0
      let (family, first) = (cidr.address.family, cidr.network.number)
      return IPAddress(family, first + margin)...IPAddress(family, (first | cidr.hostMask) - margin)
    }
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { IPAddress($0) }
    guard (1...2).contains(ends.count), let first = ends[0], let last = ends[ends.count - 1],
      first.family == last.family, first <= last
    else { return nil }
    return first...last
  }

  var isEmpty: Bool { ranges.isEmpty }

  func has(_ family: IPAddress.Family) -> Bool { ranges.contains { $0.lowerBound.family == family } }

  package func contains(_ address: IPAddress) -> Bool {
    address.isRoutable && ranges.contains { $0.contains(address) }
  }

  /// How many addresses of the family `firstAddress` chooses from.
  func count(of family: IPAddress.Family) -> Int {
    ranges.filter { $0.lowerBound.family == family }.reduce(0) { $0 + Int(Self.usedCount(of: $1)) }
  }

  /// A larger range has no use, and the search for a free address must end soon.
  private static func usedCount(of range: ClosedRange<IPAddress>) -> UInt128 {
    min(range.upperBound.number - range.lowerBound.number, 0xffff) + 1
  }

  /// Searches the ranges in order, each round from a place that follows from the seed. Services that are created
  /// together thus rarely want the same address, and one that is created again tends to get its old one.
  func firstAddress(of family: IPAddress.Family, seed: UInt64, where isFree: (IPAddress) -> Bool)
    -> IPAddress?
  {
    for range in ranges where range.lowerBound.family == family {
      let count = Self.usedCount(of: range)
      for step in 0..<count {
        let address = IPAddress(family, range.lowerBound.number + (UInt128(seed) + step) % count)
        if address.isRoutable, isFree(address) { return address }
      }
    }
    return nil
  }
}
