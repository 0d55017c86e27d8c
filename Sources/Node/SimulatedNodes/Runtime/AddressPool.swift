internal import Bytes
internal import KubeObject

/// The pod addresses in use on one node.
struct AddressPool: Sendable {
  private var used: Set<IPAddress> = []

  /// Returns whether the address was free.
  mutating func reserve(_ address: IPAddress) -> Bool { used.insert(address).inserted }

  mutating func release(_ addresses: [IPAddress]) { used.subtract(addresses) }

  /// The search begins at a place that follows from the pod, so a restarted node gives a pod the address that
  /// its predecessor was about to report, and an address is rarely used again at once.
  mutating func allocate(in range: CIDR, forPod uid: String) -> IPAddress? {
    // The first two addresses are the network's and the gateway's, and the last is for broadcasts.
    let count = UInt64(min(range.hostMask, 1 << 32))
    guard count > 2 else { return nil }
    let size = count - 2
    let start = stableHash(of: uid) % size
    for step in 0..<min(size, UInt64(used.count) + 1) {
      let address = IPAddress(range.address.family, range.network.number + 2 + UInt128((start + step) % size))
      if reserve(address) { return address }
    }
    return nil
  }
}

/// Unlike `Hasher`, this gives the same in every process.
func stableHash(of text: String) -> UInt64 {
  SplitMix64.mixed(UInt64(CRC32C.sum(Array(text.utf8))))
}
