/// Builds the tree of an expression and expands its macros. It stops at the first error, which it words as cel-go does.
///
/// Only brackets and `?:` recurse, and the functions on that path keep few locals, since debug builds have large frames.
struct Parser {
  private static let reserved: Set<String> = [
    "as", "break", "const", "continue", "else", "for", "function", "if", "import", "let", "loop", "package",
    "namespace", "return", "var", "void", "while",
  ]
  private static let precedences: [String: Int] = [
    "||": 1, "&&": 2, "<": 3, "<=": 3, ">": 3, ">=": 3, "==": 3, "!=": 3, "in": 3, "+": 4, "-": 4, "*": 5,
    "/": 5, "%": 5,
  ]
  private static let operandStarts =
    "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}"

  private let tokens: [Token]
  private let macros: [String: [Macro]]
  private let maxNodes: Int
  private var position = 0
  private var depth = 0
  private var builder = ExpressionBuilder()

  static func parse(_ source: String, macros: [String: [Macro]]) throws(Issue) -> Expression {
    let length = source.unicodeScalars.count
    guard length <= Limits.sourceLength else {
      throw Issue(
        "expression code point size exceeds limit: size: \(length), limit \(Limits.sourceLength)", offset: nil
      )
    }
    var parser = Parser(
      tokens: try Lexer.tokens(of: Array(source.unicodeScalars)), macros: macros,
      maxNodes: Limits.nodes(sourceLength: length))
    let root = try parser.expression()
    guard parser.peek().kind == .end else { throw parser.unexpected(expecting: "<EOF>") }
    return root
  }

  // MARK: Tokens

  private func peek(_ distance: Int = 0) -> Token { tokens[min(position + distance, tokens.count - 1)] }

  private var offset: Int { peek().offset }

  /// No other token has the text of a symbol, since literals keep their quotes.
  private func isAt(_ symbol: String, _ distance: Int = 0) -> Bool { peek(distance).text == symbol }

  private mutating func take(_ symbol: String) -> Bool {
    guard isAt(symbol) else { return false }
    position += 1
    return true
  }

  /// Returns the offset of the symbol.
  @discardableResult
  private mutating func expect(_ symbol: String) throws(Issue) -> Int {
    guard take(symbol) else { throw unexpected(expecting: "'\(symbol)'") }
    return peek(-1).offset
  }

  private func unexpected(expecting expected: String) -> Issue {
    let found = Issue.quoted(peek().text)
    if expected == "')'", peek().kind == .end {
      return Issue(syntax: "missing ')' at \(found)", offset: offset)
    }
    let isExtraneous = peek(1).text == expected || Issue.quoted(peek(1).text) == expected
    return Issue(
      syntax: "\(isExtraneous ? "extraneous" : "mismatched") input \(found) expecting \(expected)",
      offset: offset)
  }

  private mutating func name() throws(Issue) -> String {
    if peek().kind == .escapedIdentifier { throw Issue("unsupported syntax: '`'", offset: offset) }
    guard peek().kind == .identifier else { throw unexpected(expecting: "IDENTIFIER") }
    position += 1
    return peek(-1).text
  }

  // MARK: Nodes

  private mutating func make(_ kind: Expression.Kind, at offset: Int) throws(Issue) -> Expression {
    builder.offset = offset
    let node = builder.make(kind)
    return try withinLimits(node)
  }

  private func withinLimits(_ node: Expression) throws(Issue) -> Expression {
    guard node.height <= Limits.height else { throw Issue("max recursion depth exceeded", offset: nil) }
    guard node.size <= maxNodes else {
      throw Issue("expression has more than \(maxNodes) nodes after its macros are expanded", offset: nil)
    }
    return node
  }

  private mutating func call(
    _ function: String, on target: Expression? = nil, _ arguments: [Expression], at offset: Int
  )
    throws(Issue) -> Expression
  {
    builder.offset = offset
    let macro = macros[function]?.last {
      $0.argumentCount == arguments.count && $0.isMember == (target != nil)
    }
    let expansion = try macro?.expand(&builder, target, arguments)
    let node = expansion ?? builder.call(function, on: target, arguments)
    return try withinLimits(node)
  }

  // MARK: Operators

  private mutating func expression() throws(Issue) -> Expression {
    try descend()
    defer { depth -= 1 }
    let condition = try operation()
    return isAt("?") ? try conditional(condition) : condition
  }

  private mutating func descend() throws(Issue) {
    depth += 1
    if depth > Limits.height {
      throw Issue("expression recursion limit exceeded: \(Limits.height)", offset: nil)
    }
  }

  private mutating func conditional(_ condition: Expression) throws(Issue) -> Expression {
    let offset = try expect("?")
    try descend()
    let consequence = try operation()
    depth -= 1
    try expect(":")
    return try call(Operator.conditional, [condition, consequence, expression()], at: offset)
  }

  /// Operands with binary operators between them.
  private mutating func operation() throws(Issue) -> Expression {
    var operands: [Expression] = []
    var operators: [Int] = []
    repeat {
      let prefix = prefixOperator()
      var operand = try primary()
      while isAt(".") || isAt("[") { operand = try member(of: operand) }
      operands.append(try applying(prefix, to: operand))
    } while takeBinaryOperator(into: &operators)
    return try combine(operands[...], operators[...], precedence: 1)
  }

  private mutating func takeBinaryOperator(into operators: inout [Int]) -> Bool {
    guard Self.precedences[peek().text] != nil else { return false }
    operators.append(position)
    position += 1
    return true
  }

  /// Skips a run of `!` or of `-`, and returns the position of the first unless they cancel out.
  private mutating func prefixOperator() -> Int? {
    let (first, symbol) = (position, peek().text)
    guard symbol == "!" || (symbol == "-" && !isAtNegativeNumber) else { return nil }
    while take(symbol) {}
    return (position - first).isMultiple(of: 2) ? nil : first
  }

  private var isAtNegativeNumber: Bool { isAt("-") && (peek(1).kind == .int || peek(1).kind == .double) }

  private mutating func applying(_ prefix: Int?, to operand: Expression) throws(Issue) -> Expression {
    guard let prefix else { return operand }
    return try call(tokens[prefix].text + "_", [operand], at: tokens[prefix].offset)
  }

  /// Operator `i`, a position in `tokens`, stands between operands `i` and `i + 1`. None is below `precedence`.
  private mutating func combine(
    _ operands: ArraySlice<Expression>, _ operators: ArraySlice<Int>, precedence: Int
  )
    throws(Issue) -> Expression
  {
    if operators.isEmpty { return operands[operands.startIndex] }
    var terms: [Expression] = []
    var joints: [Token] = []
    var start = operators.startIndex
    for index in operators.startIndex...operators.endIndex {
      if index < operators.endIndex {
        guard Self.precedences[tokens[operators[index]].text] == precedence else { continue }
        joints.append(tokens[operators[index]])
      }
      terms.append(try combine(operands[start...index], operators[start..<index], precedence: precedence + 1))
      start = index + 1
    }
    if precedence <= 2 { return try balance(terms[...], joints) }
    var left = terms[0]
    for (joint, right) in zip(joints, terms.dropFirst()) { left = try join(left, joint, right) }
    return left
  }

  /// `&&` and `||` are associative, so a long chain becomes a low tree.
  private mutating func balance(_ terms: ArraySlice<Expression>, _ joints: [Token]) throws(Issue)
    -> Expression
  {
    if terms.count == 1 { return terms[terms.startIndex] }
    let middle = terms.startIndex + (terms.count - 1) / 2
    return try join(
      balance(terms[...middle], joints), joints[middle], balance(terms[(middle + 1)...], joints))
  }

  private mutating func join(_ left: Expression, _ joint: Token, _ right: Expression) throws(Issue)
    -> Expression
  {
    try call(joint.text == "in" ? Operator.in : "_\(joint.text)_", [left, right], at: joint.offset)
  }

  // MARK: Operands

  private mutating func member(of operand: Expression) throws(Issue) -> Expression {
    if isAt("[") { return try index(of: operand) }
    return isAt("(", 2) ? try memberCall(on: operand) : try selection(from: operand)
  }

  private mutating func index(of operand: Expression) throws(Issue) -> Expression {
    let offset = try expect("[")
    let function = take("?") ? Operator.optionalIndex : Operator.index
    let index = try expression()
    try expect("]")
    return try call(function, [operand, index], at: offset)
  }

  private mutating func memberCall(on target: Expression) throws(Issue) -> Expression {
    position += 1
    let function = try name()
    let offset = offset
    return try call(function, on: target, arguments(), at: offset)
  }

  private mutating func selection(from operand: Expression) throws(Issue) -> Expression {
    let dot = try expect(".")
    guard take("?") else { return try make(.select(operand, field: name()), at: dot) }
    let offset = offset
    return try call(Operator.optionalSelect, [operand, make(.literal(.string(name())), at: offset)], at: dot)
  }

  private mutating func arguments() throws(Issue) -> [Expression] {
    var arguments: [Expression] = []
    try expect("(")
    if take(")") { return arguments }
    repeat { arguments.append(try expression()) } while take(",")
    try expect(")")
    return arguments
  }

  private enum Primary { case group, list, map, object, call, leaf }

  private var nextPrimary: Primary {
    if isAt("(") { return .group }
    if isAt("[") { return .list }
    if isAt("{") { return .map }
    var distance = isAt(".") ? 1 : 0
    guard peek(distance).kind == .identifier else { return .leaf }
    if isAt("(", distance + 1) { return .call }
    while isAt(".", distance + 1), peek(distance + 2).kind == .identifier { distance += 2 }
    return isAt("{", distance + 1) ? .object : .leaf
  }

  private mutating func primary() throws(Issue) -> Expression {
    switch nextPrimary {
    case .group: try group()
    case .list: try list()
    case .map: try map()
    case .object: try object()
    case .call: try globalCall()
    case .leaf: try leaf()
    }
  }

  private mutating func group() throws(Issue) -> Expression {
    position += 1
    let inner = try expression()
    try expect(")")
    return inner
  }

  /// A leading dot names the root scope, which is the only one.
  private mutating func rootName() throws(Issue) -> String {
    let offset = offset
    _ = take(".")
    let name = try name()
    if Self.reserved.contains(name) { throw Issue("reserved identifier: \(name)", offset: offset) }
    return name
  }

  private mutating func globalCall() throws(Issue) -> Expression {
    let function = try rootName()
    let offset = offset
    return try call(function, arguments(), at: offset)
  }

  private mutating func leaf() throws(Issue) -> Expression {
    if isAt(".") || peek().kind == .identifier {
      return try make(.identifier(rootName()), at: peek(-1).offset)
    }
    let minus = isAtNegativeNumber ? peek() : nil
    if minus != nil { position += 1 }
    guard let value = try peek().literal(minus: minus) else {
      throw unexpected(expecting: Self.operandStarts)
    }
    position += 1
    return try make(.literal(value), at: (minus ?? peek(-1)).offset)
  }

  /// Reads the comma or the closing bracket before an item, and returns whether an item follows.
  private mutating func hasItem(isFirst: Bool, before closing: String) throws(Issue) -> Bool {
    let hasComma = take(",")
    if isFirst != hasComma, !isAt(closing) { return true }
    try expect(closing)
    return false
  }

  private mutating func list() throws(Issue) -> Expression {
    let offset = try expect("[")
    var elements: [Expression.Element] = []
    while try hasItem(isFirst: elements.isEmpty, before: "]") {
      let isOptional = take("?")
      elements.append(Expression.Element(value: try expression(), isOptional: isOptional))
    }
    return try make(.list(elements), at: offset)
  }

  private mutating func map() throws(Issue) -> Expression {
    let offset = try expect("{")
    var entries: [Expression.Entry] = []
    while try hasItem(isFirst: entries.isEmpty, before: "}") {
      let isOptional = take("?")
      let key = try expression()
      try expect(":")
      entries.append(Expression.Entry(key: key, value: try expression(), isOptional: isOptional))
    }
    return try make(.map(entries), at: offset)
  }

  private mutating func qualifiedName() throws(Issue) -> String {
    _ = take(".")
    var parts: [String] = []
    repeat { parts.append(try name()) } while take(".")
    return parts.joined(separator: ".")
  }

  private mutating func object() throws(Issue) -> Expression {
    let typeName = try qualifiedName()
    let offset = try expect("{")
    var fields: [Expression.FieldValue] = []
    while try hasItem(isFirst: fields.isEmpty, before: "}") {
      let isOptional = take("?")
      let name = try name()
      let colon = try expect(":")
      fields.append(
        Expression.FieldValue(name: name, value: try expression(), isOptional: isOptional, offset: colon))
    }
    return try make(.object(typeName: typeName, fields), at: offset)
  }
}
