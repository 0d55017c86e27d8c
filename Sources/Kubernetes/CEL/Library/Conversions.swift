internal import KubeObject

/// The functions that are named after types.
enum Conversions {
  private typealias Conversion = @Sendable (CELValue) throws(EvaluationError) -> CELValue?

  static var all: [Function] {
    let a = Operators.a
    return [
      function(.bool, from: [.string], bool),
      function(.bytes, from: [.string]) { $0.string.map { .bytes(Array($0.utf8)) } },
      function(.double, from: [.int, .uint, .string], double),
      function(.int, from: [.uint, .double, .string, .timestamp, .duration], int),
      function(.uint, from: [.int, .double, .string], uint),
      function(.string, from: [.bool, .int, .uint, .double, .bytes, .timestamp, .duration], string),
      function(.timestamp, from: [.int, .string], timestamp),
      // cel-go declares the conversion from int, but it always fails.
      function(.duration, from: [.int, .string]) {
        $0.string.flatMap(GoDuration.parse).map(CELValue.duration)
      },
      Function("dyn", [Overload("to_dyn", [a], .dyn) { $0[0] }]),
      Function("type", [Overload("type", [a], .type(a)) { .type($0[0].typeName) }]),
    ]
  }

  private static func function(_ target: CELType, from sources: [CELType], _ convert: @escaping Conversion)
    -> Function
  {
    let cost: Overload.Cost = { arguments, _ in Overload.traversalCost(arguments[0].costSize) }
    let suffix = "_to_" + target.overloadName
    let overloads = sources.map { source in
      Overload(
        source.overloadName + suffix, [source], target, cost: source.isText && target.isText ? cost : nil
      ) {
        arguments throws(EvaluationError) in
        if let value = try convert(arguments[0]) { return value }
        throw .failed("type conversion error from '\(source.name)' to '\(target.name)'")
      }
    }
    return Function(
      target.checkerText, [Overload(target.overloadName + suffix, [target], target) { $0[0] }] + overloads)
  }

  private static func bool(_ value: CELValue) -> CELValue? {
    switch value.string {
    case "1", "t", "T", "true", "TRUE", "True": .bool(true)
    case "0", "f", "F", "false", "FALSE", "False": .bool(false)
    default: nil
    }
  }

  private static func double(_ value: CELValue) -> CELValue? {
    switch value {
    case .int(let value): return .double(Double(value))
    case .uint(let value): return .double(Double(value))
    case .string(let text):
      guard let number = Double(text), !text.utf8.contains(0) else { return nil }
      // Go refuses a number that is too large, and C's other spellings of NaN.
      let names: [String] = ["inf", "+inf", "-inf", "infinity", "+infinity", "-infinity", "nan"]
      return number.isFinite || names.contains(text.lowercased()) ? .double(number) : nil
    default: return nil
    }
  }

  private static func int(_ value: CELValue) throws(EvaluationError) -> CELValue? {
    switch value {
    case .uint(let value) where value <= Int64.max: .int(Int64(value))
    case .double(let value) where value.magnitude < 0x1p63: .int(Int64(value))
    case .string(let text): Int64(text).map(CELValue.int)
    case .timestamp(let time): .int(time.seconds)
    case .duration(let nanoseconds): .int(nanoseconds)
    default: throw Arithmetic.intOverflow
    }
  }

  private static func uint(_ value: CELValue) throws(EvaluationError) -> CELValue? {
    switch value {
    case .int(let value) where value >= 0: .uint(UInt64(value))
    case .double(let value) where value >= 0 && value < 0x1p64: .uint(UInt64(value))
    case .string(let text): text.first?.isNumber == true ? UInt64(text).map(CELValue.uint) : nil
    default: throw Arithmetic.uintOverflow
    }
  }

  private static func string(_ value: CELValue) throws(EvaluationError) -> CELValue? {
    guard case .bytes(let bytes) = value else { return .string(value.description) }
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw .failed("invalid UTF-8 in bytes, cannot convert to string")
    }
    return .string(text)
  }

  private static func timestamp(_ value: CELValue) throws(EvaluationError) -> CELValue? {
    if let seconds = value.int { return try Arithmetic.timestamp(Timestamp(seconds: seconds)) }
    // Go's parser takes `T` and `Z` only as capitals.
    guard let text = value.string, !text.contains(where: \.isLowercase), let time = Timestamp(rfc3339: text)
    else { return nil }
    return try Arithmetic.timestamp(time)
  }
}
