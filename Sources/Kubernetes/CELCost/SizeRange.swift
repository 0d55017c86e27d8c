/// The least and the most characters, bytes, elements or entries of a value.
struct SizeRange {
  var min: UInt64
  var max: UInt64

  static let unknown = SizeRange(min: 0, max: .max)

  static func exactly(_ size: some BinaryInteger) -> SizeRange {
    SizeRange(min: UInt64(size), max: UInt64(size))
  }

  static func upTo(_ size: UInt64) -> SizeRange { SizeRange(min: 0, max: size) }

  func union(_ other: SizeRange) -> SizeRange {
    SizeRange(min: Swift.min(min, other.min), max: Swift.max(max, other.max))
  }

  static func + (one: SizeRange, other: SizeRange) -> SizeRange {
    SizeRange(min: one.min.plus(other.min), max: one.max.plus(other.max))
  }

  static func * (one: SizeRange, other: SizeRange) -> SizeRange {
    SizeRange(min: one.min.times(other.min), max: one.max.times(other.max))
  }

  /// The cost of reading the largest value once.
  var traversal: UInt64 { max.scaled(by: 0.1) }
}

/// Arithmetic that stops at the largest number.
extension UInt64 {
  func plus(_ other: UInt64) -> UInt64 { addingReportingOverflow(other).overflow ? .max : self + other }

  func times(_ other: UInt64) -> UInt64 {
    multipliedReportingOverflow(by: other).overflow ? .max : self * other
  }

  /// It is rounded up, with the floating-point error that cel-go has.
  func scaled(by factor: Double) -> UInt64 { UInt64(exactly: (Double(self) * factor).rounded(.up)) ?? .max }
}
