internal import CEL

/// `string.format` as version 2 of cel-go's strings extension has it, which differs from the later specification.
enum StringFormat {
  static let function = Function.member(
    "format", [.string, .list(.dyn)], .string, cost: RuntimeCost.traversal
  ) {
    call throws(EvaluationError) in
    let values = try call.list(1)
    let result = try expand(call.string(0), argumentCount: values.count) {
      clause, index throws(EvaluationError) in
      try clause.text(of: values.element(at: index), call)
    }
    return .string(result)
  }

  /// Checks the calls whose format and list are literals.
  static func issues(in expression: CheckedExpression) -> [Issue] {
    expression.root.descendants.compactMap { node in
      guard let call = node.call, call.function == "format", let format = call.target?.literal?.string,
        case .list(let elements) = call.arguments.first?.kind
      else { return nil }
      var (culprit, used) = (node, 0)
      do throws(EvaluationError) {
        _ = try expand(format, argumentCount: elements.count) { clause, index throws(EvaluationError) in
          used += 1
          guard let misfit = misfit(in: elements[index].value, clause, expression) else { return "" }
          culprit = misfit
          throw clause.mismatch(expression.type(of: misfit).name)
        }
      } catch {
        return Issue(error.description, at: culprit)
      }
      guard used < elements.count else { return nil }
      return Issue(
        "too many arguments supplied to string.format (expected \(used), got \(elements.count))", at: node)
    }
  }

  /// The argument, or the part of a literal list or map, whose type the clause doesn't take.
  private static func misfit(in node: Expression, _ clause: FormatClause, _ checked: CheckedExpression)
    -> Expression?
  {
    guard clause.accepts(checked.type(of: node)) else { return node }
    switch node.kind {
    case .list, .map: return node.children.compactMap { misfit(in: $0, clause, checked) }.first
    default: return nil
    }
  }

  private static func expand(
    _ format: String, argumentCount: Int, text: (FormatClause, _ index: Int) throws(EvaluationError) -> String
  ) throws(EvaluationError) -> String {
    var rest = format.unicodeScalars[...]
    var (result, index) = ("", 0)
    while let scalar = rest.popFirst() {
      guard scalar == "%", rest.first != "%" else {
        result.unicodeScalars.append(scalar == "%" ? rest.removeFirst() : scalar)
        continue
      }
      guard index < argumentCount else { throw .failed("index \(index) out of range") }
      if rest.isEmpty { throw .failed("unexpected end of string") }
      let clause = try FormatClause(&rest)
      do {
        result += try text(clause, index)
      } catch {
        guard case .failed(let message) = error else { throw error }
        throw .failed("error during formatting: " + message)
      }
      index += 1
    }
    return result
  }
}
