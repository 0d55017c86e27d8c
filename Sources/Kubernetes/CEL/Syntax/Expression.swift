/// A node of the syntax tree. Macros are expanded, and operators are calls of the functions in `Operator`.
///
/// Invariant: no tree is higher than `Limits.height`, so functions with small frames may recurse over it.
package final class Expression: Sendable {
  package enum Kind: Sendable {
    case literal(CELValue)
    case identifier(String)
    case select(Expression, field: String)
    /// `has(operand.field)`.
    case has(Expression, field: String)
    case call(Call)
    case list([Element])
    case map([Entry])
    case object(typeName: String, [FieldValue])
    indirect case comprehension(Comprehension)
  }

  package struct Call: Sendable {
    package let function: String
    /// The receiver of a member call.
    package let target: Expression?
    package let arguments: [Expression]

    /// The target, if there is one, and then the arguments.
    package var operands: [Expression] { target.map { [$0] + arguments } ?? arguments }
  }

  /// `isOptional` stands for the `?` in `[?x]`, `{?key: x}` and `Object{?name: x}`.
  package struct Element: Sendable {
    package let value: Expression
    package let isOptional: Bool
  }

  package struct Entry: Sendable {
    package let key: Expression
    package let value: Expression
    package let isOptional: Bool
  }

  package struct FieldValue: Sendable {
    package let name: String
    package let value: Expression
    package let isOptional: Bool
    let offset: Int
  }

  /// The loop that macros expand to, as in cel-go.
  package struct Comprehension: Sendable {
    package let range: Expression
    /// The element or key. With a `secondVariable` it is the index or key, and the second is the value.
    package let variable: String
    package let secondVariable: String?
    package let accumulator: String
    package let initial: Expression
    package let condition: Expression
    package let step: Expression
    package let result: Expression
  }

  /// Unique in a checked tree.
  package let id: Int
  /// The position in the source, in code points.
  package let offset: Int
  package let kind: Kind
  let height: Int
  /// The number of nodes, with those that a macro uses twice counted twice.
  let size: Int

  init(id: Int, offset: Int, _ kind: Kind) {
    self.id = id
    self.offset = offset
    self.kind = kind
    let children = Self.children(of: kind)
    height = 1 + children.reduce(0) { max($0, $1.height) }
    size = children.reduce(1) { $0 + $1.size }
  }

  package var children: [Expression] { Self.children(of: kind) }
  package var literal: CELValue? { if case .literal(let value) = kind { value } else { nil } }
  package var identifier: String? { if case .identifier(let name) = kind { name } else { nil } }
  package var call: Call? { if case .call(let call) = kind { call } else { nil } }

  /// This node and all below it, children before their parents and from left to right.
  package var descendants: [Expression] {
    var (found, pending): ([Expression], [Expression]) = ([], [self])
    while let next = pending.popLast() {
      found.append(next)
      pending += next.children
    }
    return found.reversed()
  }

  private static func children(of kind: Kind) -> [Expression] {
    switch kind {
    case .literal, .identifier: []
    case .select(let operand, _), .has(let operand, _): [operand]
    case .call(let call): call.operands
    case .list(let elements): elements.map(\.value)
    case .map(let entries): entries.flatMap { [$0.key, $0.value] }
    case .object(_, let fields): fields.map(\.value)
    case .comprehension(let loop): [loop.range, loop.initial, loop.condition, loop.step, loop.result]
    }
  }
}

/// The names of the functions that operators stand for.
package enum Operator {
  package static let conditional = "_?_:_"
  package static let and = "_&&_"
  package static let or = "_||_"
  package static let not = "!_"
  package static let negate = "-_"
  package static let equals = "_==_"
  package static let notEquals = "_!=_"
  package static let add = "_+_"
  package static let index = "_[_]"
  package static let optionalIndex = "_[?_]"
  package static let optionalSelect = "_?._"
  package static let `in` = "@in"
  package static let notStrictlyFalse = "@not_strictly_false"
}
