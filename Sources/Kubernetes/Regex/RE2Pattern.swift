/// A pattern in Go's syntax, rewritten for RE2.
///
/// The two differ in little: Go has `(?<name>…)` and a limit on nesting, and lacks `\C`.
struct RE2Pattern {
  private(set) var bytes: [UInt8] = []
  /// Whether the pattern has `\B`, which RE2 also finds between the bytes of one character.
  private(set) var hasNonBoundary = false
  private var rest: ArraySlice<UInt8>

  private static let maxDepth = 1000

  init(_ text: String, maxLength: Int) throws(RegexError) {
    guard text.utf8.count <= maxLength else { throw RegexError("expression too large", text) }
    rest = Array(text.utf8)[...]
    var depth = 0
    while let byte = rest.first {
      switch Unicode.Scalar(byte) {
      case "\\": try escape()
      case "[": characterClass()
      case "(":
        depth += 1
        if depth > Self.maxDepth { throw RegexError("expression nests too deeply", text) }
        if isAt("(?<") || isAt("(?P<") { try namedGroup() } else { copy(1) }
      case ")":
        depth -= 1
        copy(1)
      default: copy(1)
      }
    }
  }

  private func isAt(_ text: String) -> Bool { rest.starts(with: text.utf8) }

  private mutating func copy(_ count: Int) {
    bytes += rest.prefix(count)
    rest = rest.dropFirst(count)
  }

  private mutating func escape() throws(RegexError) {
    if isAt(#"\C"#) { throw RegexError("invalid escape sequence", #"\C"#) }
    if isAt(#"\B"#) { hasNonBoundary = true }
    guard isAt(#"\Q"#) else { return copy(2) }
    // Stored CRDs may repeat an empty quotation, which RE2 would take for a repetition of nothing.
    if isAt(#"\Q\E"#) { bytes += "(?:)".utf8 }
    copy(2)
    while !rest.isEmpty, !isAt(#"\E"#) { copy(1) }
    copy(2)
  }

  private mutating func characterClass() {
    copy(isAt("[^") ? 2 : 1)
    if isAt("]") { copy(1) }
    while !rest.isEmpty, !isAt("]") {
      if isAt("[:") {
        // The names of POSIX classes are short, and RE2 refuses all others.
        let name = rest.dropFirst(2).prefix(8).prefix { $0 != UInt8(ascii: ":") }
        copy(rest.dropFirst(2 + name.count).starts(with: ":]".utf8) ? name.count + 4 : 1)
      } else {
        copy(isAt("\\") ? 2 : 1)
      }
    }
    copy(1)
  }

  /// Nothing reads groups, so the name is checked and dropped.
  private mutating func namedGroup() throws(RegexError) {
    let end = rest.firstIndex(of: UInt8(ascii: ">"))
    let opening = end.map { rest[...$0] } ?? rest
    let name = opening.dropFirst(isAt("(?P") ? 4 : 3).dropLast()
    guard end != nil, !name.isEmpty, name.allSatisfy(Self.isWordByte) else {
      throw RegexError("invalid named capture", String(decoding: opening, as: UTF8.self))
    }
    bytes += "(?:".utf8
    rest = rest.dropFirst(opening.count)
  }

  private static func isWordByte(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "0"..."9", "A"..."Z", "a"..."z", "_": true
    default: false
    }
  }
}
