/// The range of a comprehension, and where its variables are kept.
///
/// The nodes below compute what the expansions of the macros mean, without an accumulator, and charge what evaluating
/// the expansions would cost: 1 for each read of the accumulator and each call on it.
struct Loop {
  /// The elements of a list, or the keys of a map.
  struct Items {
    fileprivate let list: CELList
    fileprivate let map: CELMap?

    var count: Int { list.count }
  }

  let range: any Node
  let slot: Int
  /// The second variable is in the next slot.
  let hasTwoVariables: Bool

  func items(_ frame: inout Frame) throws(EvaluationError) -> Items {
    try Self.items(of: range.evaluate(&frame), frame.work)
  }

  private static func items(of value: CELValue, _ work: Work) throws(EvaluationError) -> Items {
    switch value {
    case .list(let list): return Items(list: list, map: nil)
    case .map(let map):
      try work.add(map.count)
      return Items(list: CELList(map.keys), map: map)
    default: throw .failed("got '\(value.typeName)', expected iterable type")
    }
  }

  func bind(_ index: Int, of items: Items, _ frame: inout Frame) throws(EvaluationError) {
    try frame.work.add(1)
    let item = try items.list.element(at: index)
    if case .bytes = item { try frame.work.add(reading: item) }
    if !hasTwoVariables {
      frame.locals[slot] = item
    } else if let map = items.map {
      try frame.work.add(reading: item)
      (frame.locals[slot], frame.locals[slot + 1]) = (item, try map.value(for: item) ?? .null)
    } else {
      (frame.locals[slot], frame.locals[slot + 1]) = (.int(Int64(index)), item)
    }
  }
}

/// `all` or `exists`. An element that decides the result absorbs the errors of the others.
final class QuantifierNode: Node {
  private let loop: Loop
  private let predicate: any Node
  /// True for `exists`.
  private let decisive: Bool

  init(_ loop: Loop, _ predicate: any Node, decisive: Bool) {
    (self.loop, self.predicate, self.decisive) = (loop, predicate, decisive)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue { .bool(try test(&frame)) }

  func test(_ frame: inout Frame) throws(EvaluationError) -> Bool {
    let items = try loop.items(&frame)
    let conditionCost: UInt64 = decisive ? 3 : 2
    var failure: EvaluationError?
    var index = 0
    while index < items.count {
      try frame.charge(conditionCost + 1)
      index += 1
      do {
        try loop.bind(index - 1, of: items, &frame)
        guard try predicate.test(&frame) == decisive else { continue }
      } catch {
        try error.defer(to: &failure)
        continue
      }
      // The expansion notices the decision in its condition for the next element.
      try frame.charge(index < items.count ? conditionCost + 1 : 1)
      return decisive
    }
    try frame.charge(1)
    if let failure { throw failure }
    return !decisive
  }
}

/// `map`, `filter`, `exists_one` and the `transform` macros.
final class CollectorNode: Node {
  enum Kind {
    /// The transform is a list literal, whose cost is 10 unless its element is constant.
    case list(elementCost: UInt64)
    /// The key is the first variable.
    case mapValues
    case mapEntries
    case exactlyOne
  }

  private let kind: Kind
  private let loop: Loop
  private let filter: (any Node)?
  private let transform: any Node

  init(_ kind: Kind, _ loop: Loop, filter: (any Node)?, transform: any Node) {
    (self.kind, self.loop, self.filter, self.transform) = (kind, loop, filter, transform)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    let items = try loop.items(&frame)
    var keys: [CELValue] = []
    var values: [CELValue] = []
    var index = 0
    while index < items.count {
      try loop.bind(index, of: items, &frame)
      index += 1
      if try filter?.test(&frame) == false { continue }
      try collect(transform.evaluate(&frame), &keys, &values, &frame)
    }
    return try result(keys, values, &frame)
  }

  private func collect(
    _ value: CELValue, _ keys: inout [CELValue], _ values: inout [CELValue], _ frame: inout Frame
  )
    throws(EvaluationError)
  {
    switch kind {
    case .list(let elementCost): try frame.charge(2 + elementCost)
    case .exactlyOne: try frame.charge(2)
    case .mapValues:
      try frame.charge(3)
      keys.append(frame.locals[loop.slot])
    case .mapEntries:
      try frame.charge(2)
      guard let entries = try value.map?.entries() else { throw .noSuchOverload }
      try frame.work.add(entries.count * Work.perElement)
      keys += entries.map(\.key)
      values += entries.map(\.value)
      return
    }
    values.append(value)
  }

  private func result(_ keys: [CELValue], _ values: [CELValue], _ frame: inout Frame) throws(EvaluationError)
    -> CELValue
  {
    try frame.charge(1)
    switch kind {
    case .list: return try CELValue.list(values).withinDepthLimit()
    case .exactlyOne:
      try frame.charge(1)
      return .bool(values.count == 1)
    case .mapValues, .mapEntries:
      var seen: Set<ValueKey> = []
      for key in keys {
        try frame.work.add(reading: key)
        if let hashable = ValueKey(key), !seen.insert(hashable).inserted {
          throw .failed("insert failed: key \(key) already exists")
        }
      }
      return try CELValue.map(CELMap(zip(keys, values).map { ($0, $1) })).withinDepthLimit()
    }
  }
}

/// A name for a value, as `optMap` and `sortBy` need it.
final class BindingNode: Node {
  private let slot: Int
  private let value: any Node
  private let body: any Node

  init(slot: Int, value: any Node, body: any Node) {
    (self.slot, self.value, self.body) = (slot, value, body)
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    let bound = try value.evaluate(&frame)
    frame.locals[slot] = bound
    return try body.evaluate(&frame)
  }
}
