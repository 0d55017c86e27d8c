import SwiftSyntax

extension ExprSyntax {
  /// The expression without `try`, `await` and parentheses.
  var bare: ExprSyntax {
    if let node = self.as(TryExprSyntax.self) { return node.expression.bare }
    if let node = self.as(AwaitExprSyntax.self) { return node.expression.bare }
    if let list = self.as(TupleExprSyntax.self)?.elements, list.count == 1, let only = list.first {
      return only.expression.bare
    }
    return self
  }

  /// The names along a chain of members and calls: `a.b(x)?.c` has a, b and c.
  var names: [String] {
    switch bare.as(ExprSyntaxEnum.self) {
    case .declReferenceExpr(let node): [node.baseName.text]
    case .memberAccessExpr(let node): (node.base?.names ?? []) + [node.declName.baseName.text]
    case .functionCallExpr(let node): node.calledExpression.names
    case .subscriptCallExpr(let node): node.calledExpression.names
    case .optionalChainingExpr(let node): node.expression.names
    default: []
    }
  }

  var infix: InfixOperatorExprSyntax? { bare.as(InfixOperatorExprSyntax.self) }
}

extension InfixOperatorExprSyntax {
  var symbol: String { self.operator.trimmedDescription }

  var isAssignment: Bool {
    symbol.hasSuffix("=") && !["==", "!=", "<=", ">=", "===", "!==", "~="].contains(symbol)
  }
}

extension ConditionElementSyntax {
  var expression: ExprSyntax? { condition.as(ExprSyntax.self) }

  var bindsName: Bool {
    expression == nil && tokens(viewMode: .sourceAccurate).contains { ["let", "var"].contains($0.text) }
  }
}

extension CodeBlockItemSyntax {
  enum Use { case statement, value, unknown }

  var expression: ExprSyntax? { item.as(ExprSyntax.self) ?? item.as(ExpressionStmtSyntax.self)?.expression }

  /// Whether the item is the implicit result of its block. In a closure, only the type checker knows.
  var use: Use {
    guard parent?.as(CodeBlockItemListSyntax.self)?.count == 1 else { return .statement }
    var ancestor = parent?.parent
    while let node = ancestor {
      switch node.as(SyntaxEnum.self) {
      case .ifExpr(let branch) where branch.elseBody == nil: return .statement
      case .codeBlock, .ifExpr, .switchCase, .switchCaseList, .switchExpr, .expressionStmt:
        ancestor = node.parent
      case .codeBlockItem(let outer): return outer.use
      case .closureExpr: return .unknown
      case .functionDecl(let function): return function.signature.returnClause == nil ? .statement : .value
      case .accessorDecl(let accessor): return accessor.accessorSpecifier.text == "get" ? .value : .statement
      case .accessorBlock, .initializerClause, .returnStmt, .infixOperatorExpr: return .value
      default: return .statement
      }
    }
    return .statement
  }
}
