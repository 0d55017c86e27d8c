internal import KubeObject

extension JSONPath {
  /// Nil for what is no such path.
  init?(_ text: String) {
    guard let path = JSONPathReader.path(Array(text.unicodeScalars)[...], depth: 0) else { return nil }
    self = path
  }
}

/// Reads the text of a `JSONPath`.
private struct JSONPathReader {
  typealias Text = ArraySlice<Unicode.Scalar>
  typealias Step = JSONPath.Step

  private static let maxDepth = 16

  var rest: Text
  let depth: Int

  /// Upstream reads the text between braces, as a template. So it may close them and open others, of which only the
  /// first gives the value.
  static func path(_ text: Text, depth: Int) -> JSONPath? {
    var reader = JSONPathReader(rest: text + ["}"], depth: depth)
    guard depth < maxDepth, let steps = reader.steps() else { return nil }
    while let brace = reader.rest.firstIndex(of: "{") {
      reader.rest = reader.rest[(brace + 1)...]
      guard reader.steps() != nil else { return nil }
    }
    return JSONPath(steps: steps)
  }

  private func inner(_ text: Text) -> JSONPath? { Self.path(text, depth: depth + 1) }

  private mutating func take(_ text: String) -> Bool {
    guard rest.starts(with: text.unicodeScalars) else { return false }
    rest = rest.dropFirst(text.unicodeScalars.count)
    return true
  }

  private mutating func take(count: Int) -> Text {
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count)
  }

  /// Up to the closing brace.
  private mutating func steps() -> [Step]? {
    var steps: [Step] = []
    while !take("}") {
      if take("..") {
        if case .below? = steps.last { return nil }
        steps.append(.below)
        if rest.first?.beginsWord == true { steps.append(field()) }
      } else if !(take(" ") || take("@") || take("$")) {
        guard let more = next() else { return nil }
        steps += more
      }
    }
    return steps
  }

  private mutating func next() -> [Step]? {
    if take(".") { return [field()] }
    if take("[?(") { return filter().map { [$0] } }
    if take("[") {
      guard let end = rest.firstIndex(of: "]") else { return nil }
      let text = take(count: end - rest.startIndex + 1).dropLast()
      return text.contains("\n") ? nil : bracket(text)
    }
    guard let first = rest.first else { return nil }
    if first.isQuote { return quoted().map { [.constant(.string($0))] } }
    if first.isDigit || first == "+" || first == "-" { return number().map { [.constant($0)] } }
    guard first.beginsWord else { return nil }
    let word = take(count: rest.prefix { !$0.endsWord }.count).string
    return [Bool(word).map { .constant(.bool($0)) } ?? .word]
  }

  /// A backslash keeps the next character from ending the name, and is never part of it.
  private mutating func field() -> Step {
    var count = 0
    while let next = rest.dropFirst(count).first, !next.endsWord { count += next == "\\" ? 2 : 1 }
    let name = take(count: count)
    return name == ["*"] ? .members : .field(name.filter { $0 != "\\" }.string)
  }

  private mutating func number() -> JSONValue? {
    let text = take(count: 1 + rest.dropFirst().prefix { $0.isDigit || $0 == "." }.count).string
    if let integer = Int(text) { return .number(JSONNumber(integer)) }
    return Double(text).flatMap { try? JSONValue.parse(Array($0.description.utf8)) }
  }

  /// A string with Go's escapes, in single or double quotes.
  private mutating func quoted() -> String? {
    let quote = rest.popFirst()
    var bytes: [UInt8] = []
    while let next = rest.popFirst(), next != "\n" {
      if next == quote { return String(decoding: bytes, as: UTF8.self) }
      guard let more = next == "\\" ? escape(quote: quote) : Array(next.utf8) else { return nil }
      bytes += more
    }
    return nil
  }

  private mutating func escape(quote: Unicode.Scalar?) -> [UInt8]? {
    if rest.first?.isDigit == true { return UInt8(take(count: 3).string, radix: 8).map { [$0] } }
    guard let letter = rest.popFirst() else { return nil }
    if letter == "\\" || letter == quote { return Array(letter.utf8) }
    if letter == "x" { return UInt8(take(count: 2).string, radix: 16).map { [$0] } }
    if letter == "u" || letter == "U" {
      let code = UInt32(take(count: letter == "u" ? 4 : 8).string, radix: 16)
      return code.flatMap { Unicode.Scalar($0) }.map { Array($0.utf8) }
    }
    // These are the control characters from 7 on.
    return Array("abtnvfr".unicodeScalars).firstIndex(of: letter).map { [UInt8(7 + $0)] }
  }

  /// `'path'`, `3`, `1:3`, `::2`, `*`, or several of them with commas.
  private func bracket(_ text: Text) -> [Step]? {
    if text.contains(",") {
      var queries: [JSONPath] = []
      for var part in text.split(separator: ",", omittingEmptySubsequences: false) {
        while part.first == " " { part.removeFirst() }
        while part.last == " " { part.removeLast() }
        guard let steps = bracket(part) else { return nil }
        queries.append(JSONPath(steps: steps))
      }
      return [.either(queries)]
    }
    // What is quoted is a path, not a name: the dots of a label's key need their backslashes here too.
    if text.count > 1, text.first == "'", text.last == "'" {
      let key = text.dropFirst().dropLast()
      return key.contains("'") ? nil : inner(["."] + key)?.steps
    }
    if text == ["*"] { return [.elements(from: 0, to: nil, by: 1)] }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(\.string)
    guard parts.count <= 3, !text.contains("+"), parts.allSatisfy({ $0.isEmpty || Int($0) != nil }) else {
      return nil
    }
    func part(_ index: Int) -> Int? { index < parts.count ? Int(parts[index]) : nil }
    let from = part(0) ?? 0
    return [parts.count == 1 ? .element(from) : .elements(from: from, to: part(1), by: part(2) ?? 1)]
  }

  /// `@.type=="Ready")]`, what stood before it taken.
  private mutating func filter() -> Step? {
    guard let length = filterLength else { return nil }
    let text = take(count: length)
    guard take(")]") else { return nil }
    let left = text.prefix { !$0.isSign }
    let sign = text.dropFirst(left.count).prefix { $0.isSign }
    let right = text.dropFirst(left.count + sign.count)
    // Upstream takes the last of several signs for the right side, which it then cannot read.
    if !left.isEmpty, right.isEmpty, sign.count > 1 { return nil }
    if left.isEmpty || right.isEmpty { return inner(text).map { .matching($0, nil) } }
    guard let query = inner(left), let other = inner(right) else { return nil }
    return .matching(query, JSONPath.Comparison(sign: sign.string, right: other))
  }

  /// Up to the first `)` that is outside the first quoted string.
  private var filterLength: Int? {
    var quote: Unicode.Scalar?
    var isQuoted = false
    var previous: Unicode.Scalar?
    for (offset, next) in rest.enumerated() {
      if next == "\n" { break }
      if next == ")", !isQuoted { return offset }
      if quote == nil, next.isQuote {
        (quote, isQuoted) = (next, true)
      } else if next == quote, previous != "\\" {
        isQuoted = false
      }
      previous = next
    }
    return nil
  }
}

extension Unicode.Scalar {
  fileprivate var isDigit: Bool { self >= "0" && self <= "9" }
  fileprivate var isQuote: Bool { self == "\"" || self == "'" }
  fileprivate var isSign: Bool { "=!<>".unicodeScalars.contains(self) }
  fileprivate var beginsWord: Bool { self == "_" || isDigit || properties.isAlphabetic }
  fileprivate var endsWord: Bool { " \t\r\n.,[]$@{}".unicodeScalars.contains(self) }
}

extension Sequence<Unicode.Scalar> {
  fileprivate var string: String { String(String.UnicodeScalarView(self)) }
}
