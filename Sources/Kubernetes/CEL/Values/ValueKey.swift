package import KubeObject

/// A scalar in a form that can be hashed. Two keys are equal if `==` is true for their values, so 1, 1u and 1.0 are.
package enum ValueKey: Hashable, Sendable {
  case null
  case bool(Bool)
  case int(Int64)
  case uint(UInt64)
  case double(Double)
  case string(ExactText)
  case bytes([UInt8])
  case timestamp(Timestamp)
  case duration(Int64)

  /// The result is nil for NaN and for what is not a scalar.
  package init?(_ value: CELValue) {
    switch value {
    case .null: self = .null
    case .bool(let value): self = .bool(value)
    case .int(let value): self = .int(value)
    case .uint(let value): self = Int64(exactly: value).map(Self.int) ?? .uint(value)
    case .double(let value) where !value.isNaN:
      self = Int64(exactly: value).map(Self.int) ?? UInt64(exactly: value).map(Self.uint) ?? .double(value)
    case .string(let value): self = .string(ExactText(value))
    case .bytes(let value): self = .bytes(value)
    case .timestamp(let value): self = .timestamp(value)
    case .duration(let value): self = .duration(value)
    default: return nil
    }
  }
}
