internal import KubeObject

/// Arithmetic on values. What overflows is an error.
enum Arithmetic {
  static let intOverflow = EvaluationError.failed("integer overflow")
  static let uintOverflow = EvaluationError.failed("unsigned integer overflow")
  private static let second: Int128 = 1_000_000_000

  static func add(_ left: CELValue, _ right: CELValue) throws(EvaluationError) -> CELValue {
    switch (left, right) {
    case (.int(let left), .int(let right)): .int(try exact(left.addingReportingOverflow(right)))
    case (.uint(let left), .uint(let right)): .uint(try exact(left.addingReportingOverflow(right)))
    case (.double(let left), .double(let right)): .double(left + right)
    case (.string(let left), .string(let right)): .string(left + right)
    case (.bytes(let left), .bytes(let right)): .bytes(left + right)
    case (.duration(let left), .duration(let right)):
      .duration(try exact(left.addingReportingOverflow(right)))
    case (.timestamp(let time), .duration(let duration)), (.duration(let duration), .timestamp(let time)):
      try timestamp(nanoseconds: nanoseconds(time) + Int128(duration))
    default: throw .noSuchOverload
    }
  }

  static func subtract(_ left: CELValue, _ right: CELValue) throws(EvaluationError) -> CELValue {
    switch (left, right) {
    case (.int(let left), .int(let right)): return .int(try exact(left.subtractingReportingOverflow(right)))
    case (.uint(let left), .uint(let right)):
      return .uint(try exact(left.subtractingReportingOverflow(right)))
    case (.double(let left), .double(let right)): return .double(left - right)
    case (.duration(let left), .duration(let right)):
      return .duration(try exact(left.subtractingReportingOverflow(right)))
    case (.timestamp(let time), .duration(let duration)):
      return try timestamp(nanoseconds: nanoseconds(time) - Int128(duration))
    case (.timestamp(let left), .timestamp(let right)):
      guard let duration = Int64(exactly: nanoseconds(left) - nanoseconds(right)) else { throw intOverflow }
      return .duration(duration)
    default: throw .noSuchOverload
    }
  }

  static func multiply(_ left: CELValue, _ right: CELValue) throws(EvaluationError) -> CELValue {
    switch (left, right) {
    case (.int(let left), .int(let right)): .int(try exact(left.multipliedReportingOverflow(by: right)))
    case (.uint(let left), .uint(let right)): .uint(try exact(left.multipliedReportingOverflow(by: right)))
    case (.double(let left), .double(let right)): .double(left * right)
    default: throw .noSuchOverload
    }
  }

  static func divide(_ left: CELValue, _ right: CELValue) throws(EvaluationError) -> CELValue {
    switch (left, right) {
    case (_, .int(0)), (_, .uint(0)): throw .failed("division by zero")
    case (.int(let left), .int(let right)): .int(try exact(left.dividedReportingOverflow(by: right)))
    case (.uint(let left), .uint(let right)): .uint(left / right)
    case (.double(let left), .double(let right)): .double(left / right)
    default: throw .noSuchOverload
    }
  }

  static func remainder(_ left: CELValue, _ right: CELValue) throws(EvaluationError) -> CELValue {
    switch (left, right) {
    case (_, .int(0)), (_, .uint(0)): throw .failed("modulus by zero")
    case (.int(let left), .int(let right)):
      .int(try exact(left.remainderReportingOverflow(dividingBy: right)))
    case (.uint(let left), .uint(let right)): .uint(left % right)
    default: throw .noSuchOverload
    }
  }

  /// CEL's timestamps are in the years 1 to 9999.
  static func timestamp(_ time: Timestamp) throws(EvaluationError) -> CELValue {
    guard (-62_135_596_800...253_402_300_799).contains(time.seconds) else {
      throw .failed("timestamp overflow")
    }
    return .timestamp(time)
  }

  private static func timestamp(nanoseconds: Int128) throws(EvaluationError) -> CELValue {
    let fraction = (nanoseconds % second + second) % second
    return try timestamp(
      Timestamp(seconds: Int64(clamping: (nanoseconds - fraction) / second), nanoseconds: Int(fraction)))
  }

  private static func nanoseconds(_ time: Timestamp) -> Int128 {
    Int128(time.seconds) * second + Int128(time.nanoseconds)
  }

  private static func exact<Number: BinaryInteger>(_ result: (partialValue: Number, overflow: Bool))
    throws(EvaluationError) -> Number
  {
    if result.overflow { throw Number.isSigned ? intOverflow : uintOverflow }
    return result.partialValue
  }
}
