internal import CRE2

/// Why a text is not a regular expression, in the words of Go's package regexp.
package struct RegexError: Error, Sendable, CustomStringConvertible {
  package let message: String

  /// `part` is the part of the pattern that is at fault.
  init(_ problem: String, _ part: String) { message = "error parsing regexp: \(problem): `\(part)`" }

  /// nil if RE2 compiled the pattern.
  init?(of compiled: OpaquePointer, pattern: String) {
    var length = 0
    let start = tern_re2_error_text(compiled, &length)
    let part = String(decoding: UnsafeBufferPointer(start: start, count: length), as: UTF8.self)
    switch tern_re2_get_status(compiled) {
    case tern_re2_ok: return nil
    case tern_re2_escape: self.init("invalid escape sequence", part)
    case tern_re2_class: self.init("invalid character class", part)
    case tern_re2_range: self.init("invalid character class range", part)
    case tern_re2_missing_bracket: self.init("missing closing ]", part)
    case tern_re2_missing_parenthesis: self.init("missing closing )", pattern)
    case tern_re2_unexpected_parenthesis: self.init("unexpected )", pattern)
    case tern_re2_trailing_backslash: self.init("trailing backslash at end of expression", "")
    case tern_re2_repeat_argument: self.init("missing argument to repetition operator", part)
    case tern_re2_repeat_count: self.init("invalid repeat count", part)
    case tern_re2_nested_repeat: self.init("invalid nested repetition operator", part)
    case tern_re2_perl_syntax: self.init("invalid or unsupported Perl syntax", part)
    case tern_re2_too_large: self.init("expression too large", pattern)
    default: self.init("regexp/syntax: internal error", pattern)
    }
  }

  package var description: String { message }
}
