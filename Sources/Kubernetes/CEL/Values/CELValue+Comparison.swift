internal import KubeObject

extension CELValue {
  /// What `==` returns. Values of different types are not equal, except for numbers.
  package func equals(_ other: CELValue) throws(EvaluationError) -> Bool {
    try equals(other, Work())
  }

  /// JSON may be nested deeper than a stack allows, so the pairs that remain to be compared are kept in an array.
  func equals(_ other: CELValue, _ work: Work) throws(EvaluationError) -> Bool {
    var pending: [(CELValue, CELValue)] = []
    guard try matches(other, &pending, work) else { return false }
    while let (left, right) = pending.popLast() {
      guard try left.matches(right, &pending, work) else { return false }
    }
    return true
  }

  /// Compares the top level, and adds the parts to `pending`.
  private func matches(_ other: CELValue, _ pending: inout [(CELValue, CELValue)], _ work: Work)
    throws(EvaluationError) -> Bool
  {
    switch (self, other) {
    case (.string(let left), .string(let right)), (.type(let left), .type(let right)):
      try work.add(min(left.utf8.count, right.utf8.count) / 10)
      return exactly(left, right)
    case (.bytes(let left), .bytes(let right)):
      // Both may have been decoded for this comparison.
      try work.add(max(left.count, right.count) / 10)
      return left == right
    case (.int(let left), .int(let right)): return left == right
    case (.null, _), (_, .null): return isNull && other.isNull
    case (.list(let left), .list(let right)):
      guard left.count == right.count else { return false }
      return try left.pair(with: right, into: &pending, work)
    case (.map(let left), .map(let right)):
      guard left.count == right.count, left.typeName == right.typeName else { return false }
      try work.add(left.count)
      return try left.pair(with: right, into: &pending, work)
    case (.optional(let left), .optional(let right)):
      if let left, let right { pending.append((left, right)) }
      return (left == nil) == (right == nil)
    case (.opaque(let value), _):
      try work.add(reading: self)
      return try value.equals(other)
    default: return order(other) == 0
    }
  }

  /// Returns -1, 0 or 1 as the value is less than, equal to or greater than `other`.
  package func compare(_ other: CELValue) throws(EvaluationError) -> Int {
    if let order = order(other) { return order }
    if case .double(let value) = self, value.isNaN { throw .failed("NaN values cannot be ordered") }
    if case .double(let value) = other, value.isNaN { throw .failed("NaN values cannot be ordered") }
    throw .noSuchOverload
  }

  /// The result is nil if the two have no order.
  private func order(_ other: CELValue) -> Int? {
    switch (self, other) {
    case (.int(let left), .int(let right)), (.duration(let left), .duration(let right)):
      Self.order(left, right)
    case (.string(let left), .string(let right)): Self.order(ExactText(left), ExactText(right))
    case (.uint(let left), .uint(let right)): Self.order(left, right)
    case (.int(let left), .uint(let right)): left < 0 ? -1 : Self.order(UInt64(left), right)
    case (.uint(let left), .int(let right)): right < 0 ? 1 : Self.order(left, UInt64(right))
    case (.bool(let left), .bool(let right)): (left ? 1 : 0) - (right ? 1 : 0)
    case (.bytes(let left), .bytes(let right)):
      left == right ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1
    case (.timestamp(let left), .timestamp(let right)): Self.order(left, right)
    default: if let left = number, let right = other.number { Self.order(left, right) } else { nil }
    }
  }

  /// An integer is compared with a double as a double, as in cel-go.
  private var number: Double? {
    switch self {
    case .int(let value): Double(value)
    case .uint(let value): Double(value)
    case .double(let value) where !value.isNaN: value
    default: nil
    }
  }

  private static func order<Value: Comparable>(_ left: Value, _ right: Value) -> Int {
    left < right ? -1 : left == right ? 0 : 1
  }
}

extension CELMap {
  /// Pairs the values of two maps of the same size. The result is false if their keys differ.
  fileprivate func pair(with other: CELMap, into pending: inout [(CELValue, CELValue)], _ work: Work)
    throws(EvaluationError) -> Bool
  {
    guard case .json(let left, let leftType) = storage, case .json(let right, let rightType) = other.storage
    else {
      for entry in try entries() {
        try work.add(reading: entry.key)
        guard let value = try other.value(for: entry.key) else { return false }
        pending.append((entry.value, value))
      }
      return true
    }
    // Fields that the schema preserves without declaring them count too.
    for (key, json) in left {
      try work.add(key.utf8.count / 10)
      guard let counterpart = right[key] else { return false }
      let one = try CELValue(json, as: leftType?.element ?? leftType?.object?.field(key: key)?.type)
      let other = try CELValue(
        counterpart, as: rightType?.element ?? rightType?.object?.field(key: key)?.type)
      pending.append((one, other))
    }
    return true
  }
}
