/// The FNV-1a hash of Fowler, Noll and Vo, which unlike Swift's `Hasher` is the same in every process.
///
/// Stored names and identifiers derive from these values, so they must never change. The hash does not resist
/// chosen collisions.
public enum FNV1a {
  public static let offsetBasis32: UInt32 = 0x811C_9DC5
  public static let offsetBasis64: UInt64 = 0xCBF2_9CE4_8422_2325

  /// Pass the hash of earlier bytes as `hash` to get the hash of both together.
  @inlinable
  public static func hash32(_ bytes: some Sequence<UInt8>, continuing hash: UInt32 = offsetBasis32) -> UInt32
  {
    bytes.reduce(hash) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
  }

  /// Pass the hash of earlier bytes as `hash` to get the hash of both together.
  @inlinable
  public static func hash64(_ bytes: some Sequence<UInt8>, continuing hash: UInt64 = offsetBasis64) -> UInt64
  {
    bytes.reduce(hash) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
  }
}
