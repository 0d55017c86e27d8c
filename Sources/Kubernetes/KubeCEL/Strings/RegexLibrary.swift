internal import CEL
internal import Regex

/// `find` and `findAll`.
enum RegexLibrary {
  static let functions: [Function] = [
    search("find", [.string, .string], .string) { pattern, call throws(EvaluationError) in
      .string(pattern.find(in: try call.text(toSearchFor: pattern)) ?? "")
    },
    search("findAll", [.string, .string], .list(.string), findAll),
    search("findAll", [.string, .string, .int], .list(.string), findAll),
  ]

  private static func findAll(_ pattern: RegularExpression, _ call: Arguments) throws(EvaluationError)
    -> CELValue
  {
    var isWithinLimit = true
    let found = pattern.findAll(in: try call.text(toSearchFor: pattern), limit: try call.limit(2)) { work in
      isWithinLimit = (try? call.addWork(work)) != nil
      return isWithinLimit
    }
    guard isWithinLimit else { throw .costLimit }
    return .strings(found)
  }

  /// A constant pattern is compiled with the expression, and any other in each evaluation.
  private static func search(
    _ name: String, _ parameters: [CELType], _ result: CELType,
    _ body: @escaping @Sendable (RegularExpression, Arguments) throws(EvaluationError) -> CELValue
  ) -> Function {
    let specialize: Overload.Specializer = { constants throws(EvaluationError) in
      guard let text = constants[1]?.string else { return nil }
      let pattern = try compile(text)
      return { call throws(EvaluationError) in try body(pattern, call) }
    }
    let overload = Overload(name, isMember: true, parameters, result, specialize: specialize) {
      call throws(EvaluationError) in
      try body(call.pattern(1, errorPrefix: "Illegal regex: "), call)
    }
    let cost: Overload.Cost = { call, _ in RuntimeCost.search(in: call[0], patternLength: call[1].costSize) }
    return Function(name, cost: cost, [overload])
  }

  private static func compile(_ text: String) throws(EvaluationError) -> RegularExpression {
    do {
      return try RegularExpression(text)
    } catch {
      throw .failed(error.message)
    }
  }
}
