/// A regular expression in Go's syntax (RE2's), as schemas have them. Matching takes time in proportion to
/// the text, whatever the pattern: both come from outside.
package struct RegularExpression: Sendable {
  private let program: RegexProgram
  /// nil where it would be too large; the program is walked then.
  private let table: RegexTable?

  /// Throws for a text that is no regular expression, in Go's words.
  package init(_ text: String) throws(RegexError) {
    program = try RegexProgram(RegexParser.parse(text), of: text)
    table = RegexTable(program)
  }

  /// Whether the text, or a part of it, matches.
  package func matches(_ text: String) -> Bool { table?.matches(text) ?? program.matches(text) }

  /// Whether each character of a text costs one look into a table.
  var isTabled: Bool { table != nil }
}

package struct RegexError: Error, Sendable, CustomStringConvertible {
  package let message: String

  /// The part of the expression at fault is shown behind what is wrong with it.
  init(_ what: String, _ part: String) { message = "error parsing regexp: \(what): `\(part)`" }

  package var description: String { message }
}

/// A place in the text that takes no character.
enum RegexAssertion: Sendable {
  case textBegin, textEnd, lineBegin, lineEnd, wordEdge, noWordEdge
}

/// A pattern as it is read.
indirect enum RegexNode: Sendable {
  case set(ScalarSet)
  case check(RegexAssertion)
  case sequence([RegexNode])
  case choice([RegexNode])
  /// No `max`: without end.
  case repetition(RegexNode, min: Int, max: Int?)

  /// How often the innermost part may stand in the program, for repetitions of repetitions.
  var copies: Int {
    switch self {
    case .set, .check: 1
    case .sequence(let parts), .choice(let parts): parts.map(\.copies).max() ?? 1
    case .repetition(let part, let min, let max): Swift.max(max ?? min, 1) * part.copies
    }
  }
}
