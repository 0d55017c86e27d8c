internal import CEL
internal import Regex

/// Refuses literals that `duration`, `timestamp` or `matches` would fail on.
enum LiteralValidation {
  private static let duration = conversion("duration")
  private static let timestamp = conversion("timestamp")

  static func issues(in expression: CheckedExpression) -> [Issue] {
    expression.root.descendants.compactMap { node in
      guard let call = node.call, let argument = call.arguments.first, let value = argument.literal,
        !isValid(value, for: call.function)
      else { return nil }
      return Issue("invalid \(call.function) argument", at: argument)
    }
  }

  private static func isValid(_ value: CELValue, for function: String) -> Bool {
    var budget = CostBudget()
    switch function {
    case "duration": return (try? duration.evaluate(Activation([value]), budget: &budget)) != nil
    case "timestamp": return (try? timestamp.evaluate(Activation([value]), budget: &budget)) != nil
    case "matches": return value.string.flatMap(RegularExpression.syntaxError) == nil
    default: return true
    }
  }

  private static func conversion(_ function: String) -> Program {
    let environment = Environment.standard.extended(variables: [Environment.Variable("value", .dyn)])
    guard let program = try? environment.compile("\(function)(value)") else {
      preconditionFailure("CEL has no function \(function)")
    }
    return program
  }
}
