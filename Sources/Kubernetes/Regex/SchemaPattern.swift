internal import Synchronization

/// The `pattern` of a CRD's schema.
///
/// RE2 expands each copy of a Unicode class into its UTF-8 sequences, so `\pL{1,1000}` has over a million
/// instructions. Such a pattern is only parsed at first. Texts are then matched by its `NarrowPattern`,
/// and the large program is built only for a text which that cannot read.
package final class SchemaPattern: Sendable {
  private let source: String
  private let limit: RegularExpression.Limit
  /// Nil if the whole program was built at once.
  private let deferred: RE2Pattern?
  /// Each lock is held while its program is built, so that this happens once. The inner nil leaves it to `whole`.
  private let narrow = Mutex<NarrowPattern??>(.none)
  private let whole: Mutex<Result<RegularExpression, RegexError>?>

  /// Throws Go's error for a text that is not a regular expression.
  package init(_ text: String, limit: RegularExpression.Limit = .schema) throws(RegexError) {
    let pattern = try RE2Pattern(text, maxLength: limit.maxLength)
    var program: Result<RegularExpression, RegexError>?
    let defers =
      pattern.size.isLargeByClasses && (pattern.size.surelyFits || NarrowPattern.isComplete(pattern))
      && RegularExpression.syntaxError(in: text) == nil
    if !defers { program = .success(try RegularExpression(text, limit: limit)) }
    source = text
    self.limit = limit
    deferred = defers ? pattern : nil
    whole = Mutex(program)
  }

  var hasWholeProgram: Bool { whole.withLock { $0 != nil } }

  /// Whether the text, or a part of it, matches. Throws if the deferred program cannot be built.
  package func matches(_ text: String) throws(RegexError) -> Bool {
    if let deferred, let result = Self.program(in: narrow, { NarrowPattern(deferred) })?.matches(text) {
      return result
    }
    let program = Self.program(in: whole) {
      Result { () throws(RegexError) in try RegularExpression(source, limit: limit) }
    }
    return try program.get().matches(text)
  }

  private static func program<Program: Sendable>(in slot: borrowing Mutex<Program?>, _ build: () -> Program)
    -> Program
  {
    slot.withLock { (known) -> Program in
      if case .some(let program) = known { return program }
      let program = build()
      known = .some(program)
      return program
    }
  }
}
