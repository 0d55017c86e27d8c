/// Reads a short text from left to right, for the grammars of numbers and times.
struct ASCIIScanner {
  private(set) var rest: Substring.UTF8View

  init(_ text: String) { rest = text[...].utf8 }

  var isAtEnd: Bool { rest.isEmpty }

  /// Consumes the next character if it is one of `characters`.
  @discardableResult
  mutating func skip(oneOf characters: String) -> Bool {
    guard let first = rest.first, characters.utf8.contains(first) else { return false }
    rest = rest.dropFirst()
    return true
  }

  /// Consumes and returns the decimal digits that come next.
  @discardableResult
  mutating func digits() -> Substring.UTF8View {
    let digits = rest.prefix { $0 &- 48 < 10 }
    rest = rest[digits.endIndex...]
    return digits
  }
}
