/// A pattern in Go's syntax, rewritten for RE2.
///
/// The two differ in little: Go has `(?<name>…)` and a limit on nesting, and lacks `\C`.
struct RE2Pattern {
  private(set) var bytes: [UInt8] = []
  /// Whether the pattern has `\B`, which RE2 also finds between the bytes of one character.
  private(set) var hasNonBoundary = false
  /// Where in `bytes` the classes and characters are that may tell one non-ASCII character from another.
  private(set) var wideAtoms: [Range<Int>] = []
  /// False if more than `wideAtoms` may do so, such as the folding of case.
  private(set) var hasAllWideAtoms = true
  private(set) var size = PatternSize()
  private(set) var isBalanced = true
  private var rest: ArraySlice<UInt8>
  private let isForSyntax: Bool

  private static let maxDepth = 1000
  /// Go has no such limit. RE2 would take hours for a kilobyte of `a{0,1000}a{0,1000}…`.
  private static let maxOptionals = 1 << 15
  /// The Unicode classes that take RE2 longest to parse.
  private static let largeClasses: Set<String> = [
    "C", "L", "Ll", "Lo", "Lu", "M", "Mc", "Mn", "N", "P", "Po", "S", "So", "Common",
  ]

  /// A pattern that `isForSyntax` is valid if the text is, but does not match the same.
  init(_ text: String, maxLength: Int, isForSyntax: Bool = false) throws(RegexError) {
    guard text.utf8.count <= maxLength else { throw RegexError("expression too large", text) }
    rest = Array(text.utf8)[...]
    self.isForSyntax = isForSyntax
    var depth = 0
    while let byte = rest.first {
      switch Unicode.Scalar(byte) {
      case "\\": try escape()
      case "[":
        let start = bytes.count
        characterClass()
        noteAtom(from: start)
      case "(":
        if try openGroup() { depth += 1 }
        if depth > Self.maxDepth { throw RegexError("expression nests too deeply", text) }
      case ")":
        depth -= 1
        if depth < 0 { isBalanced = false }
        size.closeGroup()
        copy(1)
      case "*", "+", "?":
        size.repeatLast(least: 0, most: isAt("?") ? 1 : nil)
        copy(1)
      case "{": countedRepetition()
      default:
        let start = bytes.count
        size.addAtom(instructions: isAt(".") || byte >= 0x80 ? 8 : 1)
        copy(max((~byte).leadingZeroBitCount, 1))
        noteAtom(from: start)
      }
    }
    if depth != 0 { isBalanced = false }
    if size.optionals > Self.maxOptionals { throw RegexError("expression too large", text) }
  }

  private func isAt(_ text: String) -> Bool { rest.starts(with: text.utf8) }

  private mutating func copy(_ count: Int) {
    bytes += rest.prefix(count)
    rest = rest.dropFirst(count)
  }

  private mutating func noteAtom(from start: Int) {
    let atom = bytes[start...]
    let hasCode = zip(atom, atom.dropFirst()).contains {
      $0 == UInt8(ascii: "\\") && "pPx234567".utf8.contains($1)
    }
    if hasCode || atom.contains(where: { $0 >= 0x80 }) { wideAtoms.append(atom.indices) }
  }

  private mutating func escape() throws(RegexError) {
    if isAt(#"\C"#) { throw RegexError("invalid escape sequence", #"\C"#) }
    if isAt(#"\B"#) { hasNonBoundary = true }
    guard isAt(#"\Q"#) else {
      let start = bytes.count
      let instructions = escapedAtom()
      noteAtom(from: start)
      return size.addAtom(instructions: instructions)
    }
    // Stored CRDs may repeat an empty quotation, which RE2 would take for a repetition of nothing.
    if isAt(#"\Q\E"#) { bytes += "(?:)".utf8 }
    copy(2)
    while !rest.isEmpty, !isAt(#"\E"#) {
      if rest.first ?? 0 >= 0x80 { hasAllWideAtoms = false }
      size.addAtom(instructions: 2)
      copy(1)
    }
    copy(2)
  }

  /// Copies an escaped character or class, and returns about how many instructions it takes.
  private mutating func escapedAtom() -> Int {
    let isClass = isAt(#"\p"#) || isAt(#"\P"#)
    var name = rest.dropFirst(2).prefix(isClass ? 1 : 0)
    var length = 2 + name.count
    if isClass || isAt(#"\x"#), rest.dropFirst(2).starts(with: "{".utf8) {
      let inner = rest.dropFirst(3).prefix { $0 != UInt8(ascii: "}") }
      (name, length) = (inner.drop { $0 == UInt8(ascii: "^") }, inner.count + 4)
      if inner.count > name.count + 1 || length > rest.count { name = [] }
    } else if isAt(#"\x"#) {
      length += rest.dropFirst(2).prefix(2).prefix { Self.isWordByte($0) }.count
    } else if !isClass {
      length = max(length, 1 + rest.dropFirst().prefix(3).prefix { $0 &- 48 < 8 }.count)
    }
    if isClass, isForSyntax, Self.largeClasses.contains(String(decoding: name, as: UTF8.self)) {
      bytes += #"\d"#.utf8
      rest = rest.dropFirst(length)
    } else {
      copy(length)
    }
    if isClass { size.unicodeClasses += 1 }
    return isClass ? PatternSize.unicodeClass : 8
  }

  private mutating func characterClass() {
    var instructions = isAt("[^") ? 10 : 1
    var hasUnicodeClass = false
    copy(isAt("[^") ? 2 : 1)
    if isAt("]") { copy(1) }
    while let byte = rest.first, !isAt("]") {
      instructions += byte < 0x80 ? 1 : 3
      if isAt("[:") {
        // The names of POSIX classes are short, and RE2 refuses all others.
        let name = rest.dropFirst(2).prefix(8).prefix { $0 != UInt8(ascii: ":") }
        copy(rest.dropFirst(2 + name.count).starts(with: ":]".utf8) ? name.count + 4 : 1)
      } else if isAt("\\") {
        if escapedAtom() == PatternSize.unicodeClass { hasUnicodeClass = true } else { instructions += 8 }
      } else {
        copy(1)
      }
    }
    copy(1)
    size.addAtom(instructions: instructions + (hasUnicodeClass ? PatternSize.unicodeClass : 0))
  }

  /// `{2}`, `{2,}` or `{2,5}`. Any other brace is a character.
  private mutating func countedRepetition() {
    let inner = rest.dropFirst().prefix(10).prefix { $0 &- 48 < 10 || $0 == UInt8(ascii: ",") }
    let bounds = inner.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
    // RE2 takes a number with a leading zero for text.
    let numbers: [Int?] = bounds.map {
      $0.count > 1 && $0.first == 48 ? nil : Int(String(decoding: $0, as: UTF8.self))
    }
    guard rest.dropFirst(1 + inner.count).starts(with: "}".utf8), bounds.count <= 2, let least = numbers[0],
      least <= 1000, bounds[bounds.count - 1].isEmpty || numbers[bounds.count - 1] ?? .max <= 1000
    else {
      size.addAtom(instructions: 1)
      return copy(1)
    }
    size.repeatLast(least: least, most: numbers[bounds.count - 1])
    copy(inner.count + 2)
  }

  /// Returns false for flags such as `(?i)`, which are no group.
  private mutating func openGroup() throws(RegexError) -> Bool {
    if isAt("(?<") || isAt("(?P<") {
      try namedGroup()
    } else if isAt("(?") {
      let flags = rest.dropFirst(2).prefix { "imsU-".utf8.contains($0) }
      if flags.contains(UInt8(ascii: "i")) { hasAllWideAtoms = false }
      copy(2 + flags.count)
      let isGroup = !isAt(")")
      copy(1)
      guard isGroup else { return false }
    } else {
      copy(1)
    }
    size.openGroup()
    return true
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
