internal import Regex

/// `size`, and the standard functions of strings. They compare bytes, not Swift's characters.
enum TextFunctions {
  private typealias Bytes = UnsafeBufferPointer<UInt8>

  static var all: [Function] {
    let traversal: Overload.Cost = { arguments, _ in Overload.traversalCost(arguments[0].costSize) }
    let product: Overload.Cost = { arguments, _ in
      Overload.traversalCost(arguments[0].costSize) * Overload.traversalCost(arguments[1].costSize)
    }
    return [
      size, matches, predicate("contains", "contains_string", cost: product, contains),
      predicate("startsWith", "starts_with_string", cost: traversal) { $0.starts(with: $1) },
      predicate("endsWith", "ends_with_string", cost: traversal) { $0.suffix($1.count).elementsEqual($1) },
    ]
  }

  private static var size: Function {
    let types: [CELType] = [.string, .list(Operators.a), .map(Operators.a, Operators.b), .bytes]
    let size: Overload.Implementation = { arguments throws(EvaluationError) in
      guard let size = arguments[0].size else { throw .noSuchOverload }
      return .int(Int64(size))
    }
    return Function(
      "size",
      types.map { Overload("size_\($0.name)", [$0], .int, implementation: size) }
        + types.map { Overload("\($0.name)_size", isMember: true, [$0], .int, implementation: size) })
  }

  private static func predicate(
    _ name: String, _ id: String, cost: @escaping Overload.Cost,
    _ test: @escaping @Sendable (Bytes, Bytes) -> Bool
  ) -> Function {
    let overload = Overload(id, isMember: true, [.string, .string], .bool, cost: cost) {
      arguments throws(EvaluationError) in
      var (text, part) = (try arguments.string(0), try arguments.string(1))
      return .bool(text.withUTF8 { text in part.withUTF8 { test(text, $0) } })
    }
    return Function(name, [overload])
  }

  private static func contains(_ text: Bytes, _ part: Bytes) -> Bool {
    if part.isEmpty { return true }
    var isFound = false
    TextSearch.occurrences(of: part, in: text) { _ in
      isFound = true
      return false
    }
    return isFound
  }

  private static var matches: Function {
    let cost: Overload.Cost = { arguments, _ in
      Overload.traversalCost(arguments[0].costSize + 1) * ((arguments[1].costSize + 3) / 4)
    }
    let specialize: Overload.Specializer = { constants throws(EvaluationError) in
      guard let pattern = constants[1]?.string else { return nil }
      let expression = try compile(pattern)
      return { arguments throws(EvaluationError) in
        .bool(expression.matches(try arguments.text(toSearchFor: expression)))
      }
    }
    let overloads = [false, true].map { isMember in
      // cel-go gives a cost only to the member.
      Overload(
        isMember ? "matches_string" : "matches", isMember: isMember, [.string, .string], .bool,
        cost: isMember ? cost : nil, specialize: specialize
      ) { arguments throws(EvaluationError) in
        let expression = try arguments.pattern(1)
        return .bool(expression.matches(try arguments.text(toSearchFor: expression)))
      }
    }
    return Function("matches", overloads)
  }

  private static func compile(_ pattern: String) throws(EvaluationError) -> RegularExpression {
    do { return try RegularExpression(pattern) } catch { throw .failed("\(error)") }
  }
}
