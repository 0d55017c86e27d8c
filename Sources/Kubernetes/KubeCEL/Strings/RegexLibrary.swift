internal import CEL
internal import Regex

/// `find` and `findAll`.
enum RegexLibrary {
  static let functions: [Function] = [
    search("find", [.string, .string], .string) { pattern, call throws(EvaluationError) in
      .string(pattern.find(in: try call.string(0)) ?? "")
    },
    search("findAll", [.string, .string], .list(.string), findAll),
    search("findAll", [.string, .string, .int], .list(.string), findAll),
  ]

  private static func findAll(_ pattern: RegularExpression, _ call: Arguments) throws(EvaluationError)
    -> CELValue
  {
    .strings(pattern.findAll(in: try call.string(0), limit: try call.limit(2)))
  }

  /// A constant pattern is compiled with the expression, and any other in each call.
  private static func search(
    _ name: String, _ parameters: [CELType], _ result: CELType,
    _ body: @escaping @Sendable (RegularExpression, Arguments) throws(EvaluationError) -> CELValue
  ) -> Function {
    let specialize: Overload.Specializer = { constants throws(EvaluationError) in
      guard let text = constants[1]?.string else { return nil }
      let pattern = try compile(text, errorPrefix: "")
      return { call throws(EvaluationError) in try body(pattern, call) }
    }
    let overload = Overload(name, isMember: true, parameters, result, specialize: specialize) {
      call throws(EvaluationError) in
      let text = try call.string(1)
      try call.addWork(RegularExpression.compileWork(text))
      return try body(compile(text, errorPrefix: "Illegal regex: "), call)
    }
    let cost: Overload.Cost = { call, _ in RuntimeCost.search(in: call[0], patternLength: call[1].costSize) }
    return Function(name, cost: cost, [overload])
  }

  private static func compile(_ text: String, errorPrefix: String) throws(EvaluationError)
    -> RegularExpression
  {
    do {
      return try RegularExpression(text)
    } catch {
      throw .failed(errorPrefix + error.message)
    }
  }
}
