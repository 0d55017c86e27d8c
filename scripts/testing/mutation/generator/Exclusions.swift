import SwiftSyntax

/// The only code that gets no mutants: logging, metrics, assertions, failpoints and planted bugs.
enum Exclusions {
  /// A call or an assignment through one of these names only reports.
  private static let reporters: Set = [
    "logger", "metrics", "counters", "Failpoints", "reach", "PlantedBugSetting",
  ]
  /// Neither the calls nor the bodies of functions whose names begin like this are mutated.
  private static let functionPrefixes = [
    "assert", "precondition", "fatalError", "checkInvariant", "reachFailpoint",
  ]

  /// Whether the node is left out, with all that is inside it.
  static func contains(_ node: some SyntaxProtocol) -> Bool {
    if let expression = node.as(ExprSyntax.self), plantedValue(expression) != nil { return true }
    if needsPlantedBug(Syntax(node)) { return true }
    switch Syntax(node).as(SyntaxEnum.self) {
    case .functionDecl(let function): return functionPrefixes.contains(where: function.name.text.hasPrefix)
    case .functionCallExpr(let call): return onlyReports(call.calledExpression)
    case .infixOperatorExpr(let infix): return infix.isAssignment && onlyReports(infix.leftOperand)
    case .codeBlockItem(let item): return item.expression.map { contains($0.bare) } ?? false
    case .codeBlock(let block): return !block.statements.isEmpty && block.statements.allSatisfy(contains)
    case .ifExpr(let branch): return contains(branch.body) && (branch.elseBody.map(contains) ?? true)
    case .guardStmt(let check):
      return contains(check.body) || check.conditions.allSatisfy { plantedValue($0.expression) == true }
    default: return false
    }
  }

  private static func onlyReports(_ target: ExprSyntax) -> Bool {
    target.names.contains { reporters.contains($0) || functionPrefixes.contains(where: $0.hasPrefix) }
  }

  /// The value that a condition has whenever no bug is planted, or nil if it depends on more than that.
  private static func plantedValue(_ condition: ExprSyntax?) -> Bool? {
    guard let condition = condition?.bare else { return nil }
    if condition.names == ["Planted", "has"] || condition.names.last == "isPlanted" { return false }
    if let negation = condition.as(PrefixOperatorExprSyntax.self) {
      return plantedValue(negation.expression).map(!)
    }
    guard let infix = condition.infix, let decisive = ["&&": false, "||": true][infix.symbol] else {
      return nil
    }
    return [infix.leftOperand, infix.rightOperand].map(plantedValue).contains(decisive) ? decisive : nil
  }

  private static func needsPlantedBug(_ node: Syntax) -> Bool {
    if let branch = node.parent?.as(IfExprSyntax.self), node.id != branch.elseBody?.id {
      return branch.conditions.contains { plantedValue($0.expression) == false }
    }
    if let choice = node.parent?.as(TernaryExprSyntax.self), let value = plantedValue(choice.condition) {
      return node.id == (value ? choice.elseExpression : choice.thenExpression).id
    }
    guard case .case(let label) = node.as(SwitchCaseSyntax.self)?.label else { return false }
    return label.caseItems.allSatisfy { plantedValue($0.whereClause?.condition) == false }
  }
}
