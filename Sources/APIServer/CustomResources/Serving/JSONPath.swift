internal import KubeObject

/// A way into an object, as definitions have it for columns and selectable fields: the part of kubectl's
/// JSONPath that leads to values. `.spec.replicas`, `.status.conditions[?(@.type=="Ready")].status`,
/// `.spec.hosts[*].name`.
struct JSONPath: Sendable {
  fileprivate indirect enum Step: Sendable {
    case field(String)
    /// All members of an object.
    case members
    /// Elements from one to before another; of a negative place, from the end. No `to`: up to the end.
    case elements(from: Int?, to: Int?, by: Int)
    /// Everything below.
    case below
    case either([JSONPath])
    /// The elements for which the comparison holds; without one, those where the query leads somewhere.
    case matching(JSONPath, Comparison?)
  }

  fileprivate struct Comparison: Sendable {
    let sign: String
    let value: Operand
  }

  fileprivate enum Operand: Sendable {
    case constant(JSONValue)
    case query(JSONPath)
  }

  fileprivate var steps: [Step] = []

  /// nil for what is no such path.
  init?(_ text: String) {
    var reader = Reader(Array(text.utf8)[...])
    guard let query = reader.query(), reader.rest.isEmpty else { return nil }
    self = query
  }

  fileprivate init() {}

  func values(in object: JSONValue) -> [JSONValue] {
    var values = [object]
    for step in steps {
      values = values.flatMap { Self.follow(step, $0) }
      if values.isEmpty { break }
    }
    return values
  }

  private static func follow(_ step: Step, _ value: JSONValue) -> [JSONValue] {
    switch step {
    case .field(let name): return value[name].map { [$0] } ?? []
    case .members: return value.array ?? value.object?.sorted().map(\.value) ?? []
    case .elements(let from, let to, let by):
      guard let items = value.array else { return [] }
      func place(_ index: Int) -> Int { index < 0 ? max(index + items.count, 0) : min(index, items.count) }
      if let from, from < -items.count, to == from + 1 { return [] }
      let start = place(from ?? 0)
      // The last element's successor is the end, not the first element.
      let end = to.map { $0 == 0 && (from ?? 0) < 0 ? items.count : place($0) } ?? items.count
      return start < end ? stride(from: start, to: end, by: by).map { items[$0] } : []
    case .below: return below(value)
    case .either(let queries): return queries.flatMap { $0.values(in: value) }
    case .matching(let query, let comparison):
      return (value.array ?? []).filter { item in
        let found = query.values(in: item)
        guard let comparison else { return !found.isEmpty }
        guard found.count == 1, let left = found.first, let right = comparison.right(of: item) else {
          return false
        }
        return comparison.holds(left, right)
      }
    }
  }

  private static func below(_ value: JSONValue) -> [JSONValue] {
    let inner = value.array ?? value.object?.sorted().map(\.value) ?? []
    return [value] + inner.flatMap(below)
  }
}

extension JSONPath.Comparison {
  fileprivate func right(of item: JSONValue) -> JSONValue? {
    switch value {
    case .constant(let value): return value
    case .query(let query):
      let found = query.values(in: item)
      return found.count == 1 ? found.first : nil
    }
  }

  fileprivate func holds(_ left: JSONValue, _ right: JSONValue) -> Bool {
    let order: Int
    if let left = left.string, let right = right.string {
      order = exactly(left, right) ? 0 : left.utf8.lexicographicallyPrecedes(right.utf8) ? -1 : 1
    } else if let left = left.double, let right = right.double {
      order = left == right ? 0 : left < right ? -1 : 1
    } else if let left = left.bool, let right = right.bool, sign == "==" || sign == "!=" {
      order = left == right ? 0 : 1
    } else {
      return false
    }
    switch sign {
    case "==": return order == 0
    case "!=": return order != 0
    case "<": return order < 0
    case "<=": return order <= 0
    case ">": return order > 0
    case ">=": return order >= 0
    default: return false
    }
  }
}

extension JSONPath {
  fileprivate struct Reader {
    var rest: ArraySlice<UInt8>

    init(_ rest: ArraySlice<UInt8>) { self.rest = rest }

    private mutating func take(_ text: String) -> Bool {
      guard rest.starts(with: text.utf8) else { return false }
      rest = rest.dropFirst(text.utf8.count)
      return true
    }

    mutating func query() -> JSONPath? {
      var query = JSONPath()
      _ = take("$") || take("@")
      while let next = rest.first {
        if take("..") {
          query.steps.append(.below)
          if rest.first != UInt8(ascii: "["), let name = name() {
            query.steps.append(name == "*" ? .members : .field(name))
          }
        } else if take(".") {
          guard let name = name() else {
            // A point alone is the object itself.
            if rest.isEmpty || rest.first == UInt8(ascii: "[") { continue }
            return nil
          }
          query.steps.append(name == "*" ? .members : .field(name))
        } else if next == UInt8(ascii: "["), let step = bracket() {
          query.steps.append(step)
        } else {
          return nil
        }
      }
      return query
    }

    /// Up to what ends it; a backslash takes the next character as it is.
    private mutating func name() -> String? {
      var name: [UInt8] = []
      while let byte = rest.first, !" .[]$@{}".utf8.contains(byte) {
        rest.removeFirst()
        if byte == UInt8(ascii: "\\") {
          if let next = rest.popFirst() { name.append(next) }
        } else {
          name.append(byte)
        }
      }
      return name.isEmpty ? nil : String(decoding: name, as: UTF8.self)
    }

    private mutating func bracket() -> Step? {
      if take("[?(") { return filter() }
      guard let end = rest.firstIndex(of: UInt8(ascii: "]")) else { return nil }
      let text = rest[rest.index(after: rest.startIndex)..<end]
      rest = rest[rest.index(after: end)...]
      let parts = text.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
      if parts.count == 1 { return Self.choice(text) }
      var queries: [JSONPath] = []
      for part in parts {
        guard let step = Self.choice(part) else { return nil }
        var query = JSONPath()
        query.steps = [step]
        queries.append(query)
      }
      return .either(queries)
    }

    /// `'name'`, `3`, `1:3`, `::2` or `*`.
    private static func choice(_ text: ArraySlice<UInt8>) -> Step? {
      let text = String(decoding: text, as: UTF8.self).trimmed
      if text.utf8.count > 1, let quote = text.first, quote == "'" || quote == "\"", text.last == quote {
        return .field(String(text.dropFirst().dropLast()))
      }
      if text == "*" { return .elements(from: nil, to: nil, by: 1) }
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      guard (1...3).contains(parts.count), parts.allSatisfy({ $0.isEmpty || Int($0) != nil }) else {
        return nil
      }
      if parts.count == 1 {
        guard let index = Int(parts[0]), index < .max else { return nil }
        return .elements(from: index, to: index + 1, by: 1)
      }
      let step = parts.count == 3 && !parts[2].isEmpty ? Int(parts[2]) ?? 1 : 1
      return step > 0 ? .elements(from: Int(parts[0]), to: Int(parts[1]), by: step) : nil
    }

    /// `@.type=="Ready")]`, what stood before it taken.
    private mutating func filter() -> Step? {
      var quote: UInt8?
      var end = rest.startIndex
      while end < rest.endIndex, quote != nil || rest[end] != UInt8(ascii: ")") {
        let byte = rest[end]
        if byte == quote { quote = nil } else if quote == nil, byte == 0x22 || byte == 0x27 { quote = byte }
        end += 1
      }
      let text = rest[..<end]
      rest = rest[end...]
      guard take(")]") else { return nil }
      let signs = "=!<>".utf8
      guard let begin = text.firstIndex(where: { signs.contains($0) }) else {
        return Self.whole(text).map { .matching($0, nil) }
      }
      let sign = text[begin...].prefix { signs.contains($0) }
      guard let left = Self.whole(text[..<begin]) else { return nil }
      let right = text[(begin + sign.count)...]
      let value: Operand
      let constant = String(decoding: right, as: UTF8.self).trimmed
      if constant.utf8.count > 1, let quote = constant.first, quote == "'" || quote == "\"",
        constant.last == quote
      {
        value = .constant(.string(String(constant.dropFirst().dropLast())))
      } else if constant == "true" || constant == "false" {
        value = .constant(.bool(constant == "true"))
      } else if Double(constant) != nil, let number = try? JSONValue.parse(Array(constant.utf8)) {
        value = .constant(number)
      } else if let query = Self.whole(right) {
        value = .query(query)
      } else {
        return nil
      }
      return .matching(left, Comparison(sign: String(decoding: sign, as: UTF8.self), value: value))
    }

    private static func whole(_ text: ArraySlice<UInt8>) -> JSONPath? {
      var reader = Reader(Array(String(decoding: text, as: UTF8.self).trimmed.utf8)[...])
      guard let query = reader.query(), reader.rest.isEmpty else { return nil }
      return query
    }
  }
}

extension String {
  fileprivate var trimmed: String {
    var text = self[...]
    while text.first == " " { text.removeFirst() }
    while text.last == " " { text.removeLast() }
    return String(text)
  }
}
