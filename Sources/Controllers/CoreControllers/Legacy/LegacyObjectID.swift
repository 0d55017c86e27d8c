internal import KubeObject

/// An object's uid in 16 bytes instead of a text: all objects of a cluster are remembered by it.
struct LegacyObjectID: Hashable, Sendable {
  private let high: UInt64
  private let low: UInt64

  /// What is no UUID (an ownerReference may say anything) becomes a hash that no UUID is likely to have.
  init(_ text: String) {
    var value: (high: UInt64, low: UInt64) = (0, 0)
    var digits = 0
    for byte in text.utf8 {
      let digit: UInt8
      switch byte {
      case 0x30...0x39: digit = byte - 0x30
      case 0x61...0x66: digit = byte - 0x61 + 10
      case 0x2D: continue
      default:
        self.init(hashing: text)
        return
      }
      value.high = value.high << 4 | value.low >> 60
      value.low = value.low << 4 | UInt64(digit)
      digits += 1
    }
    guard digits == 32, text.utf8.count == 36 else {
      self.init(hashing: text)
      return
    }
    self.init(high: value.high, low: value.low)
  }

  private init(high: UInt64, low: UInt64) {
    self.high = high
    self.low = low
  }

  private init(hashing text: String) {
    var one = Hasher()
    var other = Hasher()
    one.combine(text)
    other.combine(0)
    other.combine(text)
    self.init(
      high: UInt64(bitPattern: Int64(one.finalize())), low: UInt64(bitPattern: Int64(other.finalize())))
  }
}
