import SwiftSyntax

/// Applies each kind of mistake wherever the syntax allows it. The compiler rejects those that the types forbid.
///
/// Invariant: a mutation comes before those inside it, and no edit adds a line. So edits can be nested, and the
/// compiler's diagnostics have the lines of the original.
final class MutationFinder {
  /// Each operator's replacement, and the function of `MutantSwitch` that chooses between the two.
  private static let swaps = [
    "<": ("<=", "less"), "<=": ("<", "lessOrEqual"), ">": (">=", "greater"), ">=": (">", "greaterOrEqual"),
    "&&": ("||", "and"), "||": ("&&", "or"),
  ]
  private static let negations = ["==": "!=", "!=": "==", "===": "!==", "!==": "==="]

  private let path: String
  private let locations: SourceLocationConverter
  private(set) var mutations: [Mutation] = []

  init(path: String, tree: Syntax) {
    self.path = path
    locations = SourceLocationConverter(fileName: path, tree: tree)
  }

  func walk(_ node: Syntax) {
    if Exclusions.contains(node) || node.keyPathInParent == \IfConfigClauseSyntax.condition { return }
    switch node.as(SyntaxEnum.self) {
    case .codeBlockItem(let item): leaveOut(item)
    case .guardStmt(let check): drop(check)
    case .conditionElementList(let list) where list.count > 1 || list.parent?.kind != .guardStmt:
      for condition in list.compactMap(\.expression) { force(condition, to: true) }
    case .whereClause(let clause): force(clause.condition, to: true)
    case .ternaryExpr(let choice):
      force(choice.condition, to: true)
      force(choice.condition, to: false)
    case .infixOperatorExpr(let infix):
      changeOperator(infix)
      changeOperands(infix)
    case .functionCallExpr(let call): swapExtremes(call)
    default: break
    }
    node.children(viewMode: .sourceAccurate).forEach(walk)
  }

  private func leaveOut(_ item: CodeBlockItemSyntax) {
    let (statement, owner) = (item.item, item.parent?.parent?.parent)
    var (prefix, suffix) = ("if !MutantSwitch.skips(#) { ", " }")
    if let assignment = item.expression?.infix, assignment.isAssignment {
      // An initializer does not compile unless it sets each property.
      let isProperty = assignment.leftOperand.names.filter { $0 != "self" }.count == 1
      if owner?.kind == .initializerDecl, assignment.symbol == "=", isProperty { return }
    } else if let call = item.expression?.bare, call.kind == .functionCallExpr {
      guard item.use != .value, call.names.last != "init" else { return }
      // An `if` would silently make a closure return nothing. This compiles only if it does so already.
      if item.use == .unknown { (prefix, suffix) = ("MutantSwitch.skips(#) ? () : MutantSwitch.void(", ")") }
    } else {
      guard [.returnStmt, .throwStmt, .continueStmt, .breakStmt].contains(statement.kind),
        owner?.kind == .ifExpr
      else { return }
    }
    add("statement", statement, "", [.before(statement, prefix), .after(statement, suffix)])
  }

  private func drop(_ check: GuardStmtSyntax) {
    guard !check.conditions.contains(where: \.bindsName) else { return }
    let escape = Edit.after(check.body.leftBrace, " if MutantSwitch.skips(#) { break mutant# };")
    add("guard", check, "", [.before(check, "mutant#: do { "), escape, .after(check, " }")])
  }

  private func force(_ condition: ExprSyntax, to value: Bool) {
    guard !Exclusions.contains(condition), condition.kind != .booleanLiteralExpr else { return }
    add("condition", condition, "\(value)", call("replace", around: condition, ", with: \(value)"))
  }

  private func changeOperator(_ infix: InfixOperatorExprSyntax) {
    let (left, right) = (infix.leftOperand, infix.rightOperand)
    guard !Exclusions.contains(left), !Exclusions.contains(right) else { return }
    if let (other, function) = Self.swaps[infix.symbol] {
      let kind = ["&&", "||"].contains(other) ? "connective" : "comparison"
      let edits = call(function, around: infix) + [.replacing(infix.operator, ",")]
      add(kind, infix, "\(left.trimmed) \(other) \(right.trimmed)", edits)
    } else if let other = Self.negations[infix.symbol] {
      add("comparison", infix, "\(left.trimmed) \(other) \(right.trimmed)", call("negate", around: infix))
    }
  }

  private func changeOperands(_ infix: InfixOperatorExprSyntax) {
    let (left, right) = (infix.leftOperand, infix.rightOperand)
    switch infix.symbol {
    case "&&", "||":
      for operand in [left, right] where operand.infix?.symbol != infix.symbol {
        force(operand, to: infix.symbol == "&&")
      }
    case "+", "-", "&+", "&-", "+=", "-=", "&+=", "&-=":
      guard let literal = right.as(IntegerLiteralExprSyntax.self)?.representedLiteralValue else { return }
      // `x += 0` would repeat the mutant that leaves the statement out.
      let other = infix.isAssignment ? literal + 1 : literal - 1
      let edits = call("replace", around: right, ", with: \(other)")
      add("off-by-one", infix, "\(left.trimmed) \(infix.symbol) \(other)", edits)
    case "..<", "...":
      let after = "\(left.trimmed)\(infix.symbol)(\(right.trimmed) - 1)"
      add("off-by-one", infix, after, call("decrement", around: right))
    default: break
    }
  }

  private func swapExtremes(_ call: FunctionCallExprSyntax) {
    let callee = call.calledExpression
    guard let name = callee.names.last, let other = ["min": "max", "max": "min"][name],
      let parenthesis = call.leftParen, call.trailingClosure == nil
    else { return }
    if callee.names == [name] || callee.names == ["Swift", name], call.arguments.count > 1 {
      let edits: [Edit] = [.replacing(callee, "MutantSwitch.\(name)"), .after(parenthesis, "#, ")]
      add("min-max", call, "\(other)(\(call.arguments.trimmed))", edits)
    } else if let base = callee.as(MemberAccessExprSyntax.self)?.base, call.arguments.isEmpty {
      add("min-max", call, "\(base.trimmed).\(other)()", [.after(parenthesis, "mutant: #")])
    }
  }

  private func call(_ function: String, around node: some SyntaxProtocol, _ rest: String = "") -> [Edit] {
    [.before(node, "MutantSwitch.\(function)(#, "), .after(node, "\(rest))")]
  }

  private func add(_ kind: String, _ node: some SyntaxProtocol, _ after: String, _ edits: [Edit]) {
    let declaration = sequence(first: Syntax(node), next: \.parent).first {
      $0.kind == .memberBlockItem || $0.parent?.parent?.kind == .sourceFile
    }
    mutations.append(
      Mutation(
        path: path, kind: kind, before: node.trimmedDescription, after: after, lines: lines(of: node),
        declaration: lines(of: declaration ?? node.root), edits: edits))
  }

  private func lines(of node: some SyntaxProtocol) -> ClosedRange<Int> {
    node.startLocation(converter: locations).line...node.endLocation(converter: locations).line
  }
}
