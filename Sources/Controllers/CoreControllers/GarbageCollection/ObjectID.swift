/// An object's UID in 16 bytes, because the owner graph has one for every object of the cluster.
struct ObjectID: Hashable, Sendable {
  private let high: UInt64
  private let low: UInt64

  /// An owner reference may contain any text. What is no UUID is hashed (FNV-1a, 128 bits). A collision is harmless:
  /// it can cause a needless check, but a deletion also needs the text to match.
  init(_ text: String) {
    let value =
      Self.number(ofUUID: text)
      ?? text.utf8.reduce(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d) {
        ($0 ^ UInt128($1)) &* (1 << 88 + 0x13b)
      }
    high = UInt64(truncatingIfNeeded: value >> 64)
    low = UInt64(truncatingIfNeeded: value)
  }

  private static func number(ofUUID text: String) -> UInt128? {
    guard text.utf8.count == 36 else { return nil }
    var value: UInt128 = 0
    for (position, byte) in text.utf8.enumerated() {
      let isDash = position == 8 || position == 13 || position == 18 || position == 23
      switch byte {
      case UInt8(ascii: "-") where isDash: continue
      case 0x30...0x39 where !isDash: value = value << 4 | UInt128(byte - 0x30)
      case 0x61...0x66 where !isDash: value = value << 4 | UInt128(byte - 0x61 + 10)
      default: return nil
      }
    }
    return value
  }
}
