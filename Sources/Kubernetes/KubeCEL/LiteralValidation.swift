internal import CEL
internal import KubeObject
internal import Regex

/// Refuses literals that `duration`, `timestamp` or `matches` would fail on.
enum LiteralValidation {
  static func issues(in expression: CheckedExpression) -> [Issue] {
    expression.root.descendants.compactMap { node in
      guard let call = node.call, let argument = call.arguments.first, let text = argument.literal?.string,
        !isValid(text, for: call.function)
      else { return nil }
      return Issue("invalid \(call.function) argument", at: argument)
    }
  }

  private static func isValid(_ text: String, for function: String) -> Bool {
    switch function {
    case "duration": (try? CELValue(.string(text), as: DeclaredType(.duration))) != nil
    case "timestamp": (try? CELValue(.string(text), as: DeclaredType(.timestamp))) != nil
    case "matches": RegularExpression.syntaxError(in: text) == nil
    default: true
    }
  }
}
