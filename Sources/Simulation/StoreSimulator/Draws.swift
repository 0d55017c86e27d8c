internal import Bytes

extension SplitMix64 {
  /// `choices` must not be empty.
  mutating func pick<T>(_ choices: [T]) -> T { choices[below(choices.count)] }

  /// Returns a number of the range, which must start above 0. Each power of two is about equally likely, so
  /// microseconds are drawn as often as seconds.
  mutating func magnitude<T: FixedWidthInteger>(in range: ClosedRange<T>) -> T {
    let doublings = range.lowerBound.leadingZeroBitCount - range.upperBound.leadingZeroBitCount
    let least = range.lowerBound << below(max(1, doublings))
    return min(least + T(next() % UInt64(least)), range.upperBound)
  }
}
