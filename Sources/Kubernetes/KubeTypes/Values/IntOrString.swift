package import KubeObject

/// A count or a percentage, or the number or the name of a port.
package enum IntOrString: FieldValue, Hashable, ExpressibleByIntegerLiteral, ExpressibleByStringLiteral {
  case int(Int)
  case string(String)

  package init(integerLiteral value: Int) { self = .int(value) }
  package init(stringLiteral value: String) { self = .string(value) }

  package init?(field: ViewStorage) {
    guard let value = Int(field: field).map(Self.int) ?? field.string.map(Self.string) else { return nil }
    self = value
  }

  package var fieldJSON: JSONValue {
    switch self {
    case .int(let number): number.fieldJSON
    case .string(let text): .string(text)
    }
  }

  /// Returns the count, or this percentage of the total. Returns nil for a string that is no percentage.
  package func scaled(to total: Int, roundingUp: Bool) -> Int? {
    switch self {
    case .int(let count): return count
    case .string(let text):
      guard text.hasSuffix("%"), let percent = Int(text.dropLast()) else { return nil }
      let (quotient, remainder) = (Int128(percent) * Int128(total)).quotientAndRemainder(dividingBy: 100)
      let rounded = quotient + (roundingUp ? (remainder > 0 ? 1 : 0) : (remainder < 0 ? -1 : 0))
      // Counts are 32 bits in the API, and callers add to the result.
      return Int(Int32(clamping: rounded))
    }
  }
}
