internal import Bytes
internal import KubeObject

/// The wall clock and the randomness of the API server. One thread uses it at a time.
final class Surroundings: @unchecked Sendable {
  var now: Timestamp
  var random: SplitMix64

  init(now: Timestamp, random: SplitMix64) {
    self.now = now
    self.random = random
  }

  /// Returns a UUID of version 4 (RFC 4122).
  func makeUID() -> String {
    func hex(_ digits: Int) -> String { String(String(random.next() | 1 << 63, radix: 16).suffix(digits)) }
    return "\(hex(8))-\(hex(4))-4\(hex(3))-a\(hex(3))-\(hex(12))"
  }
}
