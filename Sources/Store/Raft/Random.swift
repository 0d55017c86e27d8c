internal import Bytes

/// Random numbers that follow from a seed and the time. They are good enough to randomize timeouts.
///
/// It has no state, so one draw more or less changes no other. A seed's run then survives most changes to the code.
struct Random: Hashable, Sendable {
  let seed: UInt64

  /// Returns the number at this place of the seed's SplitMix64 sequence.
  func number(_ place: UInt64) -> UInt64 {
    SplitMix64.mixed(SplitMix64.mixed(seed) &+ place &* 0x9E37_79B9_7F4A_7C15)
  }

  /// Returns a number below `bound`, or 0 if `bound` is 0.
  func below(_ bound: UInt64, at now: MonotonicTime) -> UInt64 {
    bound == 0 ? 0 : number(now.nanoseconds) % bound
  }
}

extension MonotonicTime {
  static let distantFuture = MonotonicTime(nanoseconds: .max)

  /// Adds with saturation, so that `distantFuture` does not overflow.
  package func advanced(by nanoseconds: UInt64) -> MonotonicTime {
    let (sum, overflow) = self.nanoseconds.addingReportingOverflow(nanoseconds)
    return overflow ? .distantFuture : MonotonicTime(nanoseconds: sum)
  }

  /// Returns the nanoseconds since `earlier`, or 0 if that is in the future.
  package func since(_ earlier: MonotonicTime) -> UInt64 {
    earlier < self ? nanoseconds - earlier.nanoseconds : 0
  }
}
