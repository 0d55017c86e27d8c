/// Rejects the documents that would crash TOMLKit's parser (toml++ 3.4) instead of making it throw.
///
/// That parser recurses once for each part of a dotted key. It asserts that a key follows `[`, that no `}`
/// stands for an array element, and that dates are complete. Its test for whitespace is undefined for many
/// non-ASCII characters, and a NUL silently ends the text. This check reads tokens only, and leaves all other
/// mistakes to the parser. No key of ours takes a date or an exponent, so those are rejected as a whole.
struct SyntaxCheck {
  /// The limit on the parts of a key, and on nested brackets.
  static let maxDepth = 8
  /// Parts of the parser, and the comparison of members, take quadratic time.
  static let maxTokens = 10_000

  private let bytes: [UInt8]
  private var position = 0
  private var line = 1
  /// The closing bracket of each open array and inline table.
  private var closers: [Unicode.Scalar] = []
  private var expectsValue = false
  private var keyParts = 1

  static func run(on text: String) throws(ConfigurationIssueError) {
    var check = SyntaxCheck(bytes: Array(text.utf8))
    try check.checkControlCharacters()
    var tokens = 0
    while let next = check.skipBlanks() {
      tokens += 1
      guard tokens <= maxTokens else {
        throw check.failure(
          "the file has more than \(maxTokens) tokens", "Compare it with cluster.conf.example.")
      }
      try check.token(startingWith: next)
    }
  }

  private init(bytes: [UInt8]) { self.bytes = bytes }

  private func peek(_ offset: Int = 0) -> Unicode.Scalar? {
    position + offset < bytes.count ? Unicode.Scalar(bytes[position + offset]) : nil
  }

  private mutating func checkControlCharacters() throws(ConfigurationIssueError) {
    while let next = peek() {
      let isAllowed = next == "\t" || next == "\n" || (next == "\r" && peek(1) == "\n")
      guard isAllowed || (next >= " " && next != "\u{7F}") else {
        throw failure(
          "unexpected control character \(next.escaped(asASCII: true))",
          "Remove it, and save the file as UTF-8 with Unix or Windows line endings.")
      }
      if next == "\n" { line += 1 }
      position += 1
    }
    (position, line) = (0, 1)
  }

  /// Skips whitespace and comments, and returns the first byte of the next token.
  private mutating func skipBlanks() -> Unicode.Scalar? {
    var isInComment = false
    while let next = peek() {
      switch next {
      case "\n":
        line += 1
        isInComment = false
        keyParts = 1
        if closers.isEmpty { expectsValue = false }
      case "#": isInComment = true
      case " ", "\t", "\r": break
      default: if !isInComment { return next }
      }
      position += 1
    }
    return nil
  }

  private mutating func token(startingWith first: Unicode.Scalar) throws(ConfigurationIssueError) {
    switch first {
    case "\"", "'": return try string(quote: first)
    case "[" where !expectsValue && closers.isEmpty: return try headerStart()
    case "[", "{":
      guard closers.count < Self.maxDepth else { throw tooDeep }
      closers.append(first == "[" ? "]" : "}")
      expectsValue = first == "["
      keyParts = 1
    case "]", "}":
      if let closer = closers.popLast(), closer != first {
        throw failure("expected '\(closer)', not '\(first)'", "Close lists with ] and inline tables with }.")
      }
    case ",":
      expectsValue = closers.last == "]"
      keyParts = 1
    case "=": expectsValue = true
    case _ where !first.isASCII: throw unexpectedCharacter
    case _ where expectsValue: return try bareValue()
    case ".":
      keyParts += 1
      guard keyParts <= Self.maxDepth else { throw tooDeep }
    default:
      while peek(1).map(Self.isBareKey) == true { position += 1 }
    }
    position += 1
  }

  private mutating func headerStart() throws(ConfigurationIssueError) {
    position += peek(1) == "[" ? 2 : 1
    while peek() == " " || peek() == "\t" { position += 1 }
    guard let next = peek(), Self.isBareKey(next) || next == "\"" || next == "'" else {
      throw failure(
        "expected a section name after the bracket",
        "Fix the line; sections look like [limits] and [[members]].")
    }
  }

  private mutating func bareValue() throws(ConfigurationIssueError) {
    let start = position
    while let next = peek(), !" \t\r\n,]}#".unicodeScalars.contains(next) {
      guard next.isASCII else { throw unexpectedCharacter }
      position += 1
    }
    let value = String(decoding: bytes[start..<position].prefix(64), as: UTF8.self)
    guard position - start < 64, value == "true" || value == "false" || Self.isNumber(value) else {
      throw failure(
        "'\(value)' is not a number, a boolean or a string", "Put text in quotes, as in \"\(value)\".")
    }
  }

  private static func isNumber(_ value: String) -> Bool {
    if ["0x", "0o", "0b"].contains(value.prefix(2)) {
      return value.count > 2 && value.dropFirst(2).allSatisfy { $0.isHexDigit || $0 == "_" }
    }
    let digits = value.dropFirst(value.hasPrefix("+") || value.hasPrefix("-") ? 1 : 0)
    let parts = digits.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count <= 2
      && parts.allSatisfy { $0.first?.isNumber == true && $0.allSatisfy { $0.isNumber || $0 == "_" } }
  }

  private mutating func string(quote: Unicode.Scalar) throws(ConfigurationIssueError) {
    let unterminated = failure("the string has no closing quote", "Add \(quote) at its end.")
    let isMultiline = peek(1) == quote && peek(2) == quote
    position += isMultiline ? 3 : 1
    while let next = peek() {
      if next == quote, !isMultiline || (peek(1) == quote && peek(2) == quote) {
        // A multi-line string may end in two quotes of its own.
        let end = position + (isMultiline ? 5 : 1)
        while position < end, peek() == quote { position += 1 }
        return
      }
      if next == "\n" {
        guard isMultiline else { break }
        line += 1
      }
      if next == "\\", quote == "\"" {
        try checkEscape()
        if peek(1) == "\\" || peek(1) == "\"" { position += 1 }
      }
      position += 1
    }
    throw unterminated
  }

  private func checkEscape() throws(ConfigurationIssueError) {
    let rest = bytes[(position + 1)...]
    guard !rest.starts(with: "u0000".utf8), !rest.starts(with: "U00000000".utf8) else {
      throw failure("the string contains a NUL character", "Remove the escape sequence.")
    }
    guard rest.first(where: { $0 > 0x20 }) ?? 0 < 0x80 else {
      throw failure("a non-ASCII character follows a backslash", "Remove the backslash, or write it twice.")
    }
  }

  private static func isBareKey(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar {
    case "a"..."z", "A"..."Z", "0"..."9", "-", "_": true
    default: false
    }
  }

  private var tooDeep: ConfigurationIssueError {
    failure(
      "keys or values are nested more than \(Self.maxDepth) deep", "Compare it with cluster.conf.example.")
  }

  private var unexpectedCharacter: ConfigurationIssueError {
    let scalar = String(decoding: bytes[position...].prefix(4), as: UTF8.self).unicodeScalars.first ?? " "
    return failure(
      "unexpected character '\(scalar)' (\(scalar.escaped(asASCII: true))) outside of quotes",
      "Use plain spaces and straight quotes, as in name = \"a\".")
  }

  private func failure(_ problem: String, _ remedy: String) -> ConfigurationIssueError {
    ConfigurationIssueError(
      issue: ConfigurationIssue(
        kind: .notTOML, line: line, problem: "invalid TOML: \(problem)", remedy: remedy))
  }
}
