internal import Synchronization

/// The `pattern` of a CRD's schema.
///
/// RE2 expands each copy of a Unicode class into its UTF-8 sequences, so `\pL{1,1000}` has over a million
/// instructions. Such a pattern is only parsed at first. ASCII texts then get a small program of their own, and the
/// large one is built for the first other text.
package final class SchemaPattern: Sendable {
  private let source: String
  /// Nil if the whole program was built at once.
  private let deferred: RE2Pattern?
  /// Each lock is held while its program is built, so that this happens once. The inner nil is a failure.
  private let ascii = Mutex<RegularExpression??>(.none)
  private let whole: Mutex<RegularExpression??>

  /// Throws Go's error for a text that is not a regular expression.
  package init(_ text: String) throws(RegexError) {
    let pattern = try RE2Pattern(text, maxLength: RegularExpression.Limit.schema.maxLength)
    var program: RegularExpression?? = .none
    let defers = pattern.size.isWorthDeferring && RegularExpression.syntaxError(in: text) == nil
    if !defers { program = .some(try RegularExpression(text, limit: .schema)) }
    source = text
    deferred = defers ? pattern : nil
    whole = Mutex(program)
  }

  var hasWholeProgram: Bool { whole.withLock { $0 != nil } }

  /// Whether the text, or a part of it, matches.
  package func matches(_ text: String) -> Bool {
    if let deferred, text.utf8.allSatisfy({ $0 < 0x80 }),
      let program = Self.program(in: ascii, { RegularExpression(forASCII: deferred) })
    {
      return program.matches(text)
    }
    return Self.program(in: whole) { try? RegularExpression(source, limit: .schema) }?.matches(text) ?? false
  }

  private static func program(
    in slot: borrowing Mutex<RegularExpression??>, _ build: () -> RegularExpression?
  ) -> RegularExpression? {
    slot.withLock { (known) -> RegularExpression? in
      if case .some(let program) = known { return program }
      let program = build()
      known = .some(program)
      return program
    }
  }
}
