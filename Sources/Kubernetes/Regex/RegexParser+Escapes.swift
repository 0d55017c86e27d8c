/// Escapes, and sets of characters in brackets.
extension RegexParser {
  mutating func escape() throws(RegexError) -> RegexNode {
    let start = at
    guard at + 1 < text.count else { throw RegexError("trailing backslash at end of expression", "") }
    let check: RegexAssertion? =
      switch text[at + 1] {
      case "A": .textBegin
      case "z": .textEnd
      case "b": .wordEdge
      case "B": .noWordEdge
      default: nil
      }
    if let check {
      at += 2
      return .check(check)
    }
    if text[at + 1] == "Q" { return quoted() }
    if let set = try namedSet() { return .set(set) }
    let character = try escapedCharacter(start)
    return .set(literal(character))
  }

  /// `\Q…\E`, or up to the end.
  private mutating func quoted() -> RegexNode {
    at += 2
    var items: [RegexNode] = []
    while let character = next {
      if begins(with: "\\E") {
        at += 2
        break
      }
      items.append(.set(literal(character)))
      at += 1
    }
    return .sequence(items)
  }

  /// `\d`, `\pL`, `\p{Lu}` and the like; nil where none stands.
  private mutating func namedSet() throws(RegexError) -> ScalarSet? {
    guard next == "\\", at + 1 < text.count else { return nil }
    let letter = text[at + 1]
    let set: ScalarSet
    switch letter {
    case "d", "D": set = .digits
    case "s", "S": set = .spaces
    case "w", "W": set = .word
    case "p", "P": return try category(isNegated: letter == "P")
    default: return nil
    }
    at += 2
    return letter.properties.isUppercase ? set.complement : set
  }

  private mutating func category(isNegated: Bool) throws(RegexError) -> ScalarSet {
    let start = at
    at += 2
    guard let first = next else { throw RegexError("invalid character class range", part(from: start)) }
    at += 1
    var name = String(Character(first))
    if first == "{" {
      guard let end = text[at...].firstIndex(of: "}") else {
        throw RegexError("invalid character class range", part(from: start, to: text.count))
      }
      name = part(from: at, to: end)
      at = end + 1
    }
    var isNegated = isNegated
    if name.hasPrefix("^") {
      isNegated.toggle()
      name.removeFirst()
    }
    guard let categories = GeneralCategories.named(name) else {
      // Go knows scripts too, which Swift's tables don't.
      throw RegexError("unknown or unsupported character class", part(from: start))
    }
    var set = ScalarSet(categories: categories)
    if flags.ignoresCase { set.ignoreCase() }
    return isNegated ? set.complement : set
  }

  /// What an escape stands for that means a single character.
  private mutating func escapedCharacter(_ start: Int) throws(RegexError) -> Unicode.Scalar {
    at += 1
    guard let character = next else { throw RegexError("trailing backslash at end of expression", "") }
    at += 1
    switch character {
    case "1"..."7":
      // A single digit would mean an earlier group's text, for which no linear time is enough.
      guard let second = next, ("0"..."7").contains(second) else { break }
      return octal(character)
    case "0": return octal(character)
    case "x": if let scalar = hexadecimal() { return scalar }
    case "a": return "\u{7}"
    case "f": return "\u{C}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "v": return "\u{B}"
    default:
      let isWord = character != "_" && ScalarSet.word.ranges.contains { $0.contains(character.value) }
      if character.isASCII, !isWord { return character }
    }
    throw RegexError("invalid escape sequence", part(from: start))
  }

  private mutating func octal(_ first: Unicode.Scalar) -> Unicode.Scalar {
    var value = first.value - 0x30
    for _ in 0..<2 {
      guard let digit = next, ("0"..."7").contains(digit) else { break }
      value = value * 8 + digit.value - 0x30
      at += 1
    }
    return Unicode.Scalar(value) ?? "\0"
  }

  /// Two digits, or any number of them in braces.
  private mutating func hexadecimal() -> Unicode.Scalar? {
    func digit(_ scalar: Unicode.Scalar?) -> UInt32? {
      scalar.flatMap { $0.isASCII ? Character($0).hexDigitValue : nil }.map { UInt32($0) }
    }
    var value: UInt32 = 0
    guard next == "{" else {
      for _ in 0..<2 {
        guard let digit = digit(next) else { return nil }
        value = value * 16 + digit
        at += 1
      }
      return Unicode.Scalar(value)
    }
    at += 1
    let start = at
    while let digit = digit(next) {
      value = value * 16 + digit
      at += 1
      if value > ScalarSet.last { return nil }
    }
    guard at > start, next == "}" else { return nil }
    at += 1
    return Unicode.Scalar(value)
  }

  mutating func bracket() throws(RegexError) -> ScalarSet {
    let start = at
    var set = ScalarSet()
    at += 1
    let isNegated = next == "^"
    if isNegated { at += 1 }
    var isFirst = true
    while isFirst || next != "]" {
      isFirst = false
      if begins(with: "[:"), let named = try posixSet() {
        set.add(named)
      } else if let named = try namedSet() {
        set.add(named)
      } else {
        set.add(try range(start))
      }
    }
    at += 1
    if flags.ignoresCase { set.ignoreCase() }
    set.isNegated = isNegated
    return set
  }

  private mutating func range(_ bracket: Int) throws(RegexError) -> ScalarSet {
    let start = at
    let low = try member(bracket)
    var high = low
    if next == "-", at + 1 < text.count, text[at + 1] != "]" {
      at += 1
      high = try member(bracket)
      if high < low { throw RegexError("invalid character class range", part(from: start)) }
    }
    return ScalarSet(low.value...high.value)
  }

  private mutating func member(_ bracket: Int) throws(RegexError) -> Unicode.Scalar {
    guard let character = next else { throw RegexError("missing closing ]", part(from: bracket)) }
    if character == "\\" { return try escapedCharacter(at) }
    at += 1
    return character
  }

  /// `[:alpha:]`, `[:^alpha:]`; nil where no name is closed.
  private mutating func posixSet() throws(RegexError) -> ScalarSet? {
    let start = at
    var end = at + 2
    while end + 1 < text.count, !(text[end] == ":" && text[end + 1] == "]") { end += 1 }
    guard end + 1 < text.count else { return nil }
    var name = part(from: at + 2, to: end)
    at = end + 2
    let isNegated = name.hasPrefix("^")
    if isNegated { name.removeFirst() }
    guard let set = Self.posix[name] else {
      throw RegexError("invalid character class range", part(from: start))
    }
    return isNegated ? set.complement : set
  }

  private static let posix: [String: ScalarSet] = [
    "alnum": ScalarSet(0x30...0x39, 0x41...0x5A, 0x61...0x7A), "alpha": ScalarSet(0x41...0x5A, 0x61...0x7A),
    "ascii": ScalarSet(0...0x7F), "blank": ScalarSet(0x09...0x09, 0x20...0x20),
    "cntrl": ScalarSet(0...0x1F, 0x7F...0x7F), "digit": .digits, "graph": ScalarSet(0x21...0x7E),
    "lower": ScalarSet(0x61...0x7A), "print": ScalarSet(0x20...0x7E),
    "punct": ScalarSet(0x21...0x2F, 0x3A...0x40, 0x5B...0x60, 0x7B...0x7E),
    "space": ScalarSet(0x09...0x0D, 0x20...0x20), "upper": ScalarSet(0x41...0x5A), "word": .word,
    "xdigit": ScalarSet(0x30...0x39, 0x41...0x46, 0x61...0x66),
  ]
}
