struct Token {
  enum Kind: Equatable {
    case end, identifier, escapedIdentifier, int, uint, double, string, bytes
    /// Punctuation, an operator, or one of `in`, `true`, `false` and `null`.
    case symbol
  }

  let kind: Kind
  /// As it is written.
  let text: String
  let offset: Int
}

/// Splits a source into tokens.
struct Lexer {
  private static let keywords: Set<String> = ["in", "true", "false", "null"]

  private let source: [Unicode.Scalar]
  private var position = 0
  private var start = 0

  /// The last token is `.end`.
  static func tokens(of source: [Unicode.Scalar]) throws(Issue) -> [Token] {
    var lexer = Lexer(source: source)
    var tokens: [Token] = []
    while lexer.skipSpace() {
      lexer.start = lexer.position
      let kind = try lexer.scan()
      let text = lexer.text
      let isKeyword = kind == .identifier && keywords.contains(text)
      tokens.append(Token(kind: isKeyword ? .symbol : kind, text: text, offset: lexer.start))
    }
    return tokens + [Token(kind: .end, text: "<EOF>", offset: source.count)]
  }

  private var text: String { String(String.UnicodeScalarView(source[start..<min(position, source.count)])) }

  private func peek(_ distance: Int = 0) -> Unicode.Scalar? {
    position + distance < source.count ? source[position + distance] : nil
  }

  private func isAt(_ distance: Int = 0, _ test: (Unicode.Scalar) -> Bool) -> Bool {
    peek(distance).map(test) ?? false
  }

  private mutating func skip(while test: (Unicode.Scalar) -> Bool) {
    while position < source.count, test(source[position]) { position += 1 }
  }

  private mutating func take(_ one: Unicode.Scalar, or other: Unicode.Scalar? = nil) -> Bool {
    guard let next = peek(), next == one || next == other else { return false }
    position += 1
    return true
  }

  /// Returns whether a token follows.
  private mutating func skipSpace() -> Bool {
    while true {
      skip { $0 == " " || $0 == "\t" || $0 == "\n" || $0 == "\r" || $0 == "\u{C}" }
      guard peek() == "/", peek(1) == "/" else { return peek() != nil }
      skip { $0 != "\n" }
    }
  }

  /// The error for the text up to and including the next character.
  private mutating func unrecognized() -> Issue {
    position += 1
    return Issue(syntax: "token recognition error at: \(Issue.quoted(text))", offset: start)
  }

  private mutating func scan() throws(Issue) -> Token.Kind {
    let first = source[position]
    if first.isDigit || (first == "." && isAt(1, \.isDigit)) { return number() }
    if let kind = try quotedText() { return kind }
    position += 1
    switch first {
    case "a"..."z", "A"..."Z", "_":
      skip(while: \.isWordCharacter)
      return .identifier
    case "`":
      skip { $0.isWordCharacter || "./- ".unicodeScalars.contains($0) }
      guard position > start + 1, take("`") else { throw unrecognized() }
      return .escapedIdentifier
    case "=", "&", "|": guard take(first) else { throw unrecognized() }
    case "<", ">", "!": _ = take("=")
    case "[", "]", "{", "}", "(", ")", ".", ",", "-", "?", ":", "+", "*", "/", "%": break
    default:
      position = start
      throw unrecognized()
    }
    return .symbol
  }

  private mutating func number() -> Token.Kind {
    if peek() == "0", peek(1) == "x", isAt(2, \.isHexDigit) {
      position += 2
      skip(while: \.isHexDigit)
      return take("u", or: "U") ? .uint : .int
    }
    skip(while: \.isDigit)
    let endOfDigits = position
    if peek() == ".", isAt(1, \.isDigit) {
      position += 1
      skip(while: \.isDigit)
    }
    let exponentDigits = peek(1) == "+" || peek(1) == "-" ? 2 : 1
    if peek() == "e" || peek() == "E", isAt(exponentDigits, \.isDigit) {
      position += exponentDigits
      skip(while: \.isDigit)
    }
    if position > endOfDigits { return .double }
    return take("u", or: "U") ? .uint : .int
  }

  /// Scans a string or bytes literal, if one begins here.
  private mutating func quotedText() throws(Issue) -> Token.Kind? {
    let isBytes = take("b", or: "B")
    let isRaw = take("r", or: "R")
    guard let quote = peek(), quote == "\"" || quote == "'" else {
      position = start
      return nil
    }
    let quotes = peek(1) == quote && peek(2) == quote ? 3 : 1
    position += quotes
    while !(0..<quotes).allSatisfy({ peek($0) == quote }) {
      guard let next = peek(), quotes == 3 || (next != "\n" && next != "\r") else { throw unrecognized() }
      position += 1
      if next == "\\", !isRaw { try escape() }
    }
    position += quotes
    return isBytes ? .bytes : .string
  }

  private mutating func escape() throws(Issue) {
    guard let letter = peek(), let escape = Escape(letter) else { throw unrecognized() }
    position += 1
    for _ in 0..<escape.digitCount {
      guard isAt(0, { escape.radix == 8 ? ("0"..."7").contains($0) : $0.isHexDigit }) else {
        throw unrecognized()
      }
      position += 1
    }
  }
}

extension Unicode.Scalar {
  fileprivate var isDigit: Bool { self >= "0" && self <= "9" }
  fileprivate var isHexDigit: Bool { isDigit || (value | 0x20 >= 0x61 && value | 0x20 <= 0x66) }
  fileprivate var isWordCharacter: Bool {
    isDigit || self == "_" || (value | 0x20 >= 0x61 && value | 0x20 <= 0x7A)
  }
}
