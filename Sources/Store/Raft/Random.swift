/// The SplitMix64 generator. It is good enough to randomize timeouts, and a seed gives the same numbers
/// everywhere.
struct Random: Hashable, Sendable {
  private var state: UInt64

  init(seed: UInt64) {
    state = seed
  }

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }

  /// Returns a number below `bound`, or 0 if `bound` is 0.
  mutating func below(_ bound: UInt64) -> UInt64 {
    bound == 0 ? 0 : next() % bound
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
