internal import Bytes
internal import StoreConfiguration

/// A cluster is bootstrapped with the ID that follows from its name. A restore or a forced new cluster
/// replaces the lower 40 bits, so that members of the old cluster are rejected. The upper 24 bits still stand
/// for the name.
enum ClusterID {
  /// Returns the ID of a cluster that replaces the one with the ID `previous`. It is never `previous`.
  static func replacing(_ previous: UInt64, entropy: UInt64) -> UInt64 {
    let mask = ClusterConfiguration.slotMask
    let id = previous & mask | SplitMix64.mixed(previous ^ entropy) & ~mask
    return id == previous ? id ^ 1 : id
  }

  static func haveSameName(_ one: UInt64, _ other: UInt64) -> Bool {
    ClusterConfiguration.isSameSlot(one, other)
  }
}
