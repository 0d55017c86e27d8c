/// A word of a shell script before expansion, or an operator.
enum ShellToken: Equatable {
  enum Piece: Equatable {
    case text(String)
    case variable(String)
    /// The inside of `$(( ))` or `$(expr )`.
    case arithmetic([ShellToken])
  }

  case word([Piece])
  /// A semicolon or the end of a line.
  case separator
  case and
  case or
  /// `>` or `>>`. The next word is the file.
  case redirection
}

/// Splits the small part of the shell's language that `ShellInterpreter` knows.
struct ShellTokenizer {
  private static let maxScriptBytes = 16 << 10

  private var rest: Substring
  private let isNested: Bool

  /// Returns nil for anything else, such as pipes, functions and background jobs.
  static func tokens(of script: String) -> [ShellToken]? {
    guard script.utf8.count <= maxScriptBytes else { return nil }
    var tokenizer = ShellTokenizer(rest: script[...], isNested: false)
    return tokenizer.tokens()
  }

  private mutating func tokens() -> [ShellToken]? {
    var tokens: [ShellToken] = []
    while let next = rest.first {
      if skip(" ") || skip("\t") || skip("\\\n") || skip("2>&1") || skip(">&2") { continue }
      if next == "#" {
        rest = rest.drop { !$0.isNewline }
      } else if skip(";") || skip("\n") {
        tokens.append(.separator)
      } else if skip("&&") {
        tokens.append(.and)
      } else if skip("||") {
        tokens.append(.or)
      } else if skip(">>") || skip(">") || skip("2>") {
        tokens.append(.redirection)
      } else {
        guard let pieces = word() else { return nil }
        tokens.append(.word(pieces))
      }
    }
    return tokens
  }

  private mutating func word() -> [ShellToken.Piece]? {
    var pieces: [ShellToken.Piece] = []
    var isQuoted = false
    while let next = rest.first {
      if !isQuoted, " \t\n;>".contains(next) || rest.hasPrefix("&&") || rest.hasPrefix("||") { break }
      rest.removeFirst()
      let piece: ShellToken.Piece?
      switch next {
      case "\"":
        isQuoted.toggle()
        continue
      case "'" where !isQuoted: piece = text(upTo: "'").map { .text(String($0)) }
      case "\\": piece = rest.popFirst().map { .text(String($0)) }
      case "$": piece = expansion()
      case "`": piece = nil
      default: piece = !isQuoted && "|&<(){}".contains(next) ? nil : .text(String(next))
      }
      guard let piece else { return nil }
      if case .text(let more) = piece, case .text(let earlier) = pieces.last {
        pieces[pieces.count - 1] = .text(earlier + more)
      } else {
        pieces.append(piece)
      }
    }
    return isQuoted ? nil : pieces
  }

  private mutating func expansion() -> ShellToken.Piece? {
    if skip("((") { return arithmetic(upTo: "))") }
    if skip("(expr ") { return arithmetic(upTo: ")") }
    // The value of any other command is not known, which matters only if it is used for a decision.
    if skip("(") { return text(upTo: ")").map { _ in .variable("") } }
    if skip("{") { return text(upTo: "}").map { .variable(String($0)) } }
    if skip("?") { return .variable("?") }
    let name = rest.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    rest.removeFirst(name.count)
    return .variable(String(name))
  }

  private mutating func arithmetic(upTo end: String) -> ShellToken.Piece? {
    guard !isNested, let inside = text(upTo: end) else { return nil }
    var tokenizer = ShellTokenizer(rest: inside, isNested: true)
    return tokenizer.tokens().map { .arithmetic($0) }
  }

  private mutating func text(upTo end: String) -> Substring? {
    guard let range = rest.firstRange(of: end) else { return nil }
    defer { rest = rest[range.upperBound...] }
    return rest[..<range.lowerBound]
  }

  private mutating func skip(_ prefix: String) -> Bool {
    guard rest.hasPrefix(prefix) else { return false }
    rest.removeFirst(prefix.count)
    return true
  }
}
