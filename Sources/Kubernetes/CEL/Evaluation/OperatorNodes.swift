/// `&&` or `||`. A term that decides the result absorbs the errors of the others.
final class LogicalNode: Node {
  private let left: any Node
  private let right: any Node
  /// True for `||`.
  private let decisive: Bool

  init(_ left: any Node, _ right: any Node, decisive: Bool) {
    (self.left, self.right, self.decisive) = (left, right, decisive)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue { .bool(try test(&frame)) }

  func test(_ frame: inout Frame) throws(EvaluationError) -> Bool {
    var failure: EvaluationError?
    try frame.work.add(1)
    do { if try left.test(&frame) == decisive { return decisive } } catch { try error.defer(to: &failure) }
    do { if try right.test(&frame) == decisive { return decisive } } catch { try error.defer(to: &failure) }
    if let failure { throw failure }
    return !decisive
  }
}

/// `==` or `!=`.
final class EqualityNode: Node {
  private let left: any Node
  private let right: any Node
  private let isNegated: Bool

  init(_ left: any Node, _ right: any Node, isNegated: Bool) {
    (self.left, self.right, self.isNegated) = (left, right, isNegated)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue { .bool(try test(&frame)) }

  func test(_ frame: inout Frame) throws(EvaluationError) -> Bool {
    var failure: EvaluationError?
    let one = try left.evaluate(&frame, deferring: &failure)
    let other = try right.evaluate(&frame, deferring: &failure)
    try frame.charge(one.comparisonCost(other))
    if let failure { throw failure }
    return try one.equals(other, frame.work) != isNegated
  }
}

/// `x in [...]` with constant scalars, which has no cost of its own.
final class MembershipNode: Node {
  private let operand: any Node
  private let members: Set<ValueKey>

  init(_ operand: any Node, _ members: Set<ValueKey>) { (self.operand, self.members) = (operand, members) }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    try frame.work.add(1)
    let value = try operand.evaluate(&frame)
    try frame.work.add(reading: value)
    return .bool(ValueKey(value).map(members.contains) ?? false)
  }
}

/// `optional.or(x)` or `optional.orValue(x)`, which evaluate `x` only if they need it.
final class FallbackNode: Node {
  private let optional: any Node
  private let fallback: any Node
  private let unwraps: Bool

  init(_ optional: any Node, _ fallback: any Node, unwraps: Bool) {
    (self.optional, self.fallback, self.unwraps) = (optional, fallback, unwraps)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    try frame.work.add(1)
    let value = try optional.evaluate(&frame)
    guard case .optional(let wrapped) = value else { return value }
    guard let wrapped else { return try fallback.evaluate(&frame) }
    return unwraps ? wrapped : value
  }
}

/// A list, map or object literal.
final class AggregateNode: Node {
  enum Kind {
    case list, map
    case object(String)
  }

  /// A list's items have no keys.
  typealias Item = (key: (any Node)?, value: any Node, isOptional: Bool)

  private let kind: Kind
  private let items: [Item]

  init(_ kind: Kind, _ items: [Item]) { (self.kind, self.items) = (kind, items) }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    try charge(&frame)
    var entries: [CELMap.Entry] = []
    for item in items {
      let key = try item.key?.evaluate(&frame) ?? .null
      try Self.add(key, item.value.evaluate(&frame), isOptional: item.isOptional, to: &entries, frame.work)
    }
    return try value(of: entries)
  }

  private func charge(_ frame: inout Frame) throws(EvaluationError) {
    switch kind {
    case .list: try frame.charge(10)
    case .map: try frame.charge(30)
    case .object: try frame.charge(40)
    }
  }

  private static func add(
    _ key: CELValue, _ value: CELValue, isOptional: Bool, to entries: inout [CELMap.Entry], _ work: Work
  ) throws(EvaluationError) {
    try work.add(Work.perElement)
    try work.add(reading: key)
    guard isOptional else { return entries.append((key, value)) }
    guard case .optional(let wrapped) = value else {
      throw .failed("cannot initialize optional entry from non-optional value \(value)")
    }
    if let wrapped { entries.append((key, wrapped)) }
  }

  private func value(of entries: [CELMap.Entry]) throws(EvaluationError) -> CELValue {
    switch kind {
    case .list: try CELValue.list(entries.map(\.value)).withinDepthLimit()
    case .map: try CELValue.map(CELMap(entries)).withinDepthLimit()
    case .object(let name): try CELValue.map(CELMap(entries, typeName: name)).withinDepthLimit()
    }
  }
}
