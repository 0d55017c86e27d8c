internal import KubeObject

/// A way into an object, as definitions have it for columns and selectable fields, in the dialect of client-go's
/// `util/jsonpath`: `.spec.replicas`, `.status.conditions[?(@.type=="Ready")].status`, `.spec.hosts[*].name`.
///
/// Unlike there, a string has no elements, and the members of an object come in the order of their names.
struct JSONPath: Sendable {
  enum Step: Sendable {
    case field(String)
    /// All members of an object or a list.
    case members
    /// A negative position counts from the end.
    case element(Int)
    /// Elements from one position to before another, or to the end.
    case elements(from: Int, to: Int?, by: Int)
    /// The value and everything below it, as far as they are not empty.
    case below
    case either([JSONPath])
    /// The elements for which the comparison holds; without one, those where the query leads somewhere or,
    /// as upstream, does not fit.
    case matching(JSONPath, Comparison?)
    case constant(JSONValue)
    /// A bare word, which can be read but not followed.
    case word

    var isRange: Bool { if case .elements = self { true } else { false } }
  }

  struct Comparison: Sendable {
    let sign: String
    let right: JSONPath
  }

  /// Unions can double the values with each step.
  private static let maxValues = 1 << 20

  let steps: [Step]

  /// Empty also if a step does not fit any one of its values, as with an index beyond the end of a list.
  func values(in object: JSONValue) -> [JSONValue] { follow([object]) ?? [] }

  /// Nil if a step does not fit.
  private func follow(_ start: [JSONValue]) -> [JSONValue]? {
    var values = start
    for step in steps {
      var next: [JSONValue] = []
      func add(_ found: [JSONValue]?) -> Bool {
        next += found ?? []
        return found != nil && next.count <= Self.maxValues
      }
      if case .either(let queries) = step {
        guard queries.allSatisfy({ add($0.follow(values)) }) else { return nil }
      } else if case .constant(let text) = step, text.string != nil {
        next = [text]
      } else {
        for value in values {
          let found = Self.follow(step, value)
          guard add(found) else { return nil }
          // As upstream, an empty range ends the step for the lists after it, too.
          if step.isRange, value.array != nil, found?.isEmpty == true { break }
        }
      }
      values = next
    }
    return values
  }

  private static func follow(_ step: Step, _ value: JSONValue) -> [JSONValue]? {
    switch step {
    case .field(let name): return value[name].map { [$0] } ?? []
    case .members: return members(of: value)
    case .element(let index):
      return slice(value, from: index, to: index == -1 ? nil : index &+ 1, by: 1)
    case .elements(let from, let to, let by): return slice(value, from: from, to: to, by: by)
    case .below: return below(value)
    case .matching(let query, let comparison):
      return value.array.flatMap { filter($0, query, comparison) }
    case .constant(let constant): return [constant]
    case .either, .word: return nil
    }
  }

  private static func members(of value: JSONValue) -> [JSONValue] {
    value.array ?? value.object?.sorted().map(\.value) ?? []
  }

  private static func below(_ value: JSONValue) -> [JSONValue] {
    let inner = members(of: value)
    return inner.isEmpty && value.string?.isEmpty != false ? [] : [value] + inner.flatMap(below)
  }

  private static func slice(_ value: JSONValue, from: Int, to: Int?, by step: Int) -> [JSONValue]? {
    guard let items = value.array else { return value.isNull ? [] : nil }
    func position(_ index: Int) -> Int { index < 0 ? index + items.count : index }
    let (start, end) = (position(from), to.map(position) ?? items.count)
    if start == end { return [] }
    guard start >= 0, start < end, end <= items.count, step > 0 else { return nil }
    return stride(from: start, to: end, by: min(step, items.count)).map { items[$0] }
  }

  private static func filter(_ items: [JSONValue], _ query: JSONPath, _ comparison: Comparison?)
    -> [JSONValue]?
  {
    guard let comparison else { return items.filter { query.follow([$0])?.isEmpty != true } }
    var kept: [JSONValue] = []
    for item in items {
      guard let lefts = query.follow([item]), lefts.count <= 1 else { return nil }
      guard let left = lefts.first else { continue }
      guard let rights = comparison.right.follow([item]), rights.count <= 1 else { return nil }
      guard let right = rights.first else { continue }
      guard let holds = comparison.holds(left, right) else { return nil }
      if holds { kept.append(item) }
    }
    return kept
  }
}

extension JSONPath.Comparison {
  /// Nil for an unknown sign, and for values of different types. An integer and a fraction differ in type.
  fileprivate func holds(_ left: JSONValue, _ right: JSONValue) -> Bool? {
    let order: Int
    if let left = left.string, let right = right.string {
      order = exactly(left, right) ? 0 : left.utf8.lexicographicallyPrecedes(right.utf8) ? -1 : 1
    } else if let left = left.int64, let right = right.int64 {
      order = left == right ? 0 : left < right ? -1 : 1
    } else if left.int64 == nil, right.int64 == nil, let left = left.double, let right = right.double {
      order = left == right ? 0 : left < right ? -1 : 1
    } else if let left = left.bool, let right = right.bool, sign == "==" || sign == "!=" {
      order = left == right ? 0 : 1
    } else {
      return nil
    }
    switch sign {
    case "==": return order == 0
    case "!=": return order != 0
    case "<": return order < 0
    case "<=": return order <= 0
    case ">": return order > 0
    case ">=": return order >= 0
    default: return nil
    }
  }
}
