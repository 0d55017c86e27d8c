internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// A Service that got a node's address would take that node's traffic.
extension AddressPool {
  /// For one node and family.
  private static let maxReservedAddresses = 2

  /// The addresses of the pool in the node's status, of any type. No Service gets one by asking for it, or while
  /// another is free.
  func addresses(listedBy node: Node) -> [IPAddress] {
    Set(node.status.addresses.compactMap { IPAddress($0.address)?.unmapped }.filter(contains)).sorted()
  }

  /// The listed addresses that no Service gets at all. A node writes its own list, and must not empty the pool by
  /// it. So if it lists more than two of a family's addresses, or more than half, only its first internal and
  /// external one are believed.
  func addresses(reservedBy node: Node) -> [IPAddress] {
    let listed = addresses(listedBy: node)
    return [IPAddress.Family.v4, .v6].flatMap { family -> [IPAddress] in
      let own = listed.filter { $0.family == family }
      let half = max(count(of: family) / 2, 1)
      guard own.count > Self.maxReservedAddresses || own.count > half else { return own }
      let firsts = ["InternalIP", "ExternalIP"].map {
        node.ipAddresses(ofType: $0).first { $0.family == family }
      }
      return own.filter { firsts.contains($0) }
    }
  }
}
