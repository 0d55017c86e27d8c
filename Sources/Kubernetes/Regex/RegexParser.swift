/// Reads a regular expression as Go does, with Perl's extensions.
struct RegexParser {
  struct Flags {
    var ignoresCase = false
    var hasLines = false
    var dotTakesNewline = false
  }

  let text: [Unicode.Scalar]
  var at = 0
  var flags = Flags()
  private var depth = 0

  private static let maxDepth = 200
  private static let maxCopies = 1000

  static func parse(_ text: String) throws(RegexError) -> RegexNode {
    var parser = RegexParser(Array(text.unicodeScalars))
    let node = try parser.choice()
    if parser.at < parser.text.count { throw RegexError("unexpected )", text) }
    return node
  }

  private init(_ text: [Unicode.Scalar]) { self.text = text }

  var next: Unicode.Scalar? { at < text.count ? text[at] : nil }

  func part(from start: Int, to end: Int? = nil) -> String {
    var result = String.UnicodeScalarView()
    result.append(contentsOf: text[start..<min(end ?? at, text.count)])
    return String(result)
  }

  func begins(with word: String) -> Bool { text[at...].starts(with: word.unicodeScalars) }

  /// Up to the end of the text or of the group. Flags that are set in a group end with it.
  private mutating func choice() throws(RegexError) -> RegexNode {
    depth += 1
    let outer = flags
    defer {
      depth -= 1
      flags = outer
    }
    if depth > Self.maxDepth {
      throw RegexError("expression nests too deeply", part(from: 0, to: text.count))
    }
    var branches: [RegexNode] = []
    var items: [RegexNode] = []
    while let character = next, character != ")" {
      if character == "|" {
        at += 1
        branches.append(.sequence(items))
        items = []
      } else if let item = try item() {
        items.append(try repeated(item))
      }
    }
    branches.append(.sequence(items))
    return branches.count == 1 ? branches[0] : .choice(branches)
  }

  /// nil for flags, which are no part of the expression.
  private mutating func item() throws(RegexError) -> RegexNode? {
    let start = at
    guard let character = next else { return nil }
    switch character {
    case "(": return try group()
    case "[": return .set(try bracket())
    case "\\": return try escape()
    case "*", "+", "?", "{":
      if try quantifier() != nil {
        throw RegexError("missing argument to repetition operator", part(from: start))
      }
    default: break
    }
    at += 1
    switch character {
    case ".":
      var all = flags.dotTakesNewline ? ScalarSet() : .newline
      all.isNegated = true
      return .set(all)
    case "^": return .check(flags.hasLines ? .lineBegin : .textBegin)
    case "$": return .check(flags.hasLines ? .lineEnd : .textEnd)
    default: return .set(literal(character))
    }
  }

  func literal(_ character: Unicode.Scalar) -> ScalarSet {
    var set = ScalarSet(character)
    if flags.ignoresCase { set.ignoreCase() }
    return set
  }

  private mutating func repeated(_ item: RegexNode) throws(RegexError) -> RegexNode {
    let start = at
    guard let bounds = try quantifier() else { return item }
    let result = RegexNode.repetition(item, min: bounds.min, max: bounds.max)
    if result.copies > Self.maxCopies { throw RegexError("invalid repeat count", part(from: start)) }
    if try quantifier() != nil { throw RegexError("invalid nested repetition operator", part(from: start)) }
    return result
  }

  /// Takes a repetition's sign, and the question mark that makes it prefer less, which changes nothing here.
  /// nil where none stands; a brace that begins none is a character as others.
  private mutating func quantifier() throws(RegexError) -> (min: Int, max: Int?)? {
    let start = at
    let bounds: (min: Int, max: Int?)
    switch next {
    case "*": bounds = (0, nil)
    case "+": bounds = (1, nil)
    case "?": bounds = (0, 1)
    case "{":
      at += 1
      guard let counts = counts() else {
        at = start
        return nil
      }
      bounds = counts
      if bounds.min > Self.maxCopies || (bounds.max ?? 0) > Self.maxCopies
        || (bounds.max ?? .max) < bounds.min
      {
        throw RegexError("invalid repeat count", part(from: start, to: at + 1))
      }
    default: return nil
    }
    at += 1
    if next == "?" { at += 1 }
    return bounds
  }

  /// `3`, `3,` or `3,5`, up to the brace that closes them.
  private mutating func counts() -> (min: Int, max: Int?)? {
    guard let min = number() else { return nil }
    if next == "}" { return (min, min) }
    guard next == "," else { return nil }
    at += 1
    if next == "}" { return (min, nil) }
    guard let max = number(), next == "}" else { return nil }
    return (min, max)
  }

  private mutating func number() -> Int? {
    let start = at
    var value = 0
    while let digit = next?.value, (0x30...0x39).contains(digit) {
      value = min(value * 10 + Int(digit - 0x30), 1_000_000)
      at += 1
    }
    // Go takes no number that begins with a zero.
    return at == start || (at - start > 1 && text[start] == "0") ? nil : value
  }

  private mutating func group() throws(RegexError) -> RegexNode? {
    let start = at
    let outer = flags
    at += 1
    if next == "?" {
      at += 1
      if begins(with: "P<") || begins(with: "<") {
        try groupName(start)
      } else if try !groupFlags(start) {
        return nil
      }
    }
    let inner = try choice()
    flags = outer
    guard next == ")" else { throw RegexError("missing closing )", part(from: 0, to: text.count)) }
    at += 1
    return inner
  }

  private mutating func groupName(_ start: Int) throws(RegexError) {
    at += next == "P" ? 2 : 1
    let name = at
    while let character = next, character != ">" {
      guard ScalarSet.word.ranges.contains(where: { $0.contains(character.value) }) else {
        let end = text[at...].firstIndex(of: ">").map { $0 + 1 } ?? text.count
        throw RegexError("invalid named capture", part(from: start, to: end))
      }
      at += 1
    }
    if next == nil || at == name {
      throw RegexError("invalid named capture", part(from: start, to: next == nil ? text.count : at + 1))
    }
    at += 1
  }

  /// Whether a group follows that the flags are for; else they are for the rest of the group around.
  private mutating func groupFlags(_ start: Int) throws(RegexError) -> Bool {
    var new = flags
    var isOn = true
    var hasFlag = false
    while let character = next {
      at += 1
      switch character {
      case "i": new.ignoresCase = isOn
      case "m": new.hasLines = isOn
      case "s": new.dotTakesNewline = isOn
      case "U": break
      case "-" where isOn:
        isOn = false
        hasFlag = false
        continue
      case ":" where isOn || hasFlag, ")" where isOn || hasFlag:
        flags = new
        return character == ":"
      default: throw RegexError("invalid or unsupported Perl syntax", part(from: start))
      }
      hasFlag = true
    }
    throw RegexError("missing closing )", part(from: 0, to: text.count))
  }
}
