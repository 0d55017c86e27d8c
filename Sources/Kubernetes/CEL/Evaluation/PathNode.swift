internal import KubeObject

/// A start and the selections and indexes that follow it, such as `self.ports[0].name`. cel-go calls it an attribute.
final class PathNode: Node {
  enum Start {
    /// A name without a slot occurs only if types are not checked.
    case variable(slot: Int?, name: String)
    case local(Int)
    case node(any Node)
    case conditional(any Node, any Node, any Node)
  }

  /// A selection or an index.
  final class Step: Sendable {
    let key: CELValue
    /// Computes the key if it is not constant.
    let index: (any Node)?
    let isOptional: Bool
    /// Whether the result is the presence of the field, as in `has()`.
    let isTest: Bool
    /// The field that the checker found, which saves looking it up in objects of that type.
    let known: (owner: ObjectType, field: ObjectType.Field)?

    init(
      key: CELValue = .null, index: (any Node)? = nil, isOptional: Bool = false, isTest: Bool = false,
      owner: ObjectType? = nil
    ) {
      (self.key, self.index, self.isOptional, self.isTest) = (key, index, isOptional, isTest)
      known = if let owner, let field = key.string.flatMap(owner.field(_:)) { (owner, field) } else { nil }
    }
  }

  let start: Start
  let steps: [Step]
  /// The cost of the path itself. Each step that is taken costs 1 more.
  private let cost: UInt64

  /// A path is free as a branch of `?:`, as an index, and in `has()`.
  init(_ start: Start, _ steps: [Step] = [], isFree: Bool = false) {
    self.start = start
    self.steps = steps
    cost = if case .conditional = start { 0 } else { isFree || steps.last?.isTest == true ? 0 : 1 }
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    try frame.charge(cost)
    let value = try startValue(&frame)
    return steps.isEmpty ? value : try follow(from: value, &frame)
  }

  private func startValue(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    switch start {
    case .local(let slot): return frame.locals[slot]
    case .node(let node): return try node.evaluate(&frame)
    case .conditional(let condition, let one, let other):
      try frame.work.add(1)
      return try (condition.test(&frame) ? one : other).evaluate(&frame)
    case .variable(let slot, let name):
      if let slot, let value = try frame.variable(slot) { return value }
      throw .failed("no such attribute(s): " + name)
    }
  }

  /// After an optional value or an optional step, the result is an optional, and what is absent makes it none.
  private func follow(from start: CELValue, _ frame: inout Frame) throws(EvaluationError) -> CELValue {
    var value = start
    var isOptional = false
    let isTest = steps[steps.count - 1].isTest
    if case .optional(let wrapped) = value {
      guard let wrapped else { return isTest ? .bool(false) : value }
      (value, isOptional) = (wrapped, true)
    }
    for step in steps {
      isOptional = isOptional || step.isOptional
      let key = try step.index?.evaluate(&frame) ?? step.key
      guard try step.take(key, from: &value, isOptional: isOptional, &frame) else {
        return isTest ? .bool(false) : .optional(nil)
      }
    }
    return isTest ? .bool(true) : isOptional ? try CELValue.optional(value).withinDepthLimit() : value
  }
}

extension CELValue {
  var isIndex: Bool {
    switch self {
    case .string, .int, .uint, .double, .bool: true
    default: false
    }
  }
}

extension PathNode.Step {
  /// Replaces `value` with its item, or returns false if there is none and that is no error.
  fileprivate func take(_ key: CELValue, from value: inout CELValue, isOptional: Bool, _ frame: inout Frame)
    throws(EvaluationError) -> Bool
  {
    if index != nil, !key.isIndex { throw .failed("invalid qualifier type: \(key.typeName)") }
    try frame.work.add(reading: key)
    if let item = try item(key, of: value) {
      try frame.charge(1)
      // Bytes are decoded whenever they are read.
      if case .bytes = item { try frame.work.add(reading: item) }
      value = item
      return true
    }
    if isOptional { return false }
    try frame.charge(1)
    if isTest { return false }
    throw value.list == nil ? .noSuchKey(key) : .failed("index out of bounds: \(key)")
  }

  private func item(_ key: CELValue, of value: CELValue) throws(EvaluationError) -> CELValue? {
    switch value {
    case .map(let map):
      guard let known, case .json(let object, let type?) = map.storage, type.object === known.owner else {
        return try map.value(for: key) ?? map.fallback
      }
      guard let json = object[known.field.key], !json.isNull else { return nil }
      return try CELValue(json, as: known.field.type)
    case .list(let list):
      guard case .int(let index)? = ValueKey(key) else {
        if case .double = key { throw .failed("unsupported index value \(key) in list") }
        throw .failed("unsupported index type '\(key.typeName)' in list")
      }
      return index >= 0 && index < list.count ? try list.element(at: Int(index)) : nil
    case .opaque(let opaque):
      guard let name = key.string else { throw .noSuchOverload }
      return try opaque.field(name)
    default: return nil
    }
  }
}
