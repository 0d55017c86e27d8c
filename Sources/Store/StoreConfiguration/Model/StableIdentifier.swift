import Bytes

/// IDs that every member computes alike from the names in `cluster.conf`, so that nothing has to be exchanged
/// before the first election: FNV-1a over a domain word and the names, each ended by a zero byte, through the
/// finalizer of SplitMix64, since FNV alone leaves the IDs of names like "a" and "b" close to each other.
///
/// These are part of the data's format: a member refuses data of another ID. Never change them.
enum StableIdentifier {
  static func cluster(_ name: String) -> UInt64 {
    hash(["tern-cluster", name])
  }

  static func member(_ name: String, ofCluster cluster: String) -> UInt64 {
    hash(["tern-member", cluster, name])
  }

  /// The bits of a member's ID that name its slot: all IDs of one configured member agree in them, and those of
  /// two never do, which `ClusterConfiguration.read` checks. The 40 others are its data directory's.
  static let slotMask: UInt64 = 0xFFFF_FF00_0000_0000

  /// Never 0, which stands for "nobody" in Raft and on the wire.
  private static func hash(_ words: [String]) -> UInt64 {
    let state = SplitMix64.mixed(FNV1a.hash64(words.flatMap { Array($0.utf8) + [0] }))
    return state == 0 ? 1 : state
  }
}
