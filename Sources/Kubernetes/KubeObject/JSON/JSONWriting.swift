/// The text of a value, as Go's encoder writes it: `<`, `>`, `&`, U+2028 and U+2029 escaped, so that it can stand in
/// a web page.
extension JSONValue {
  package static func parse(_ bytes: [UInt8], limits: JSONLimits = .request) throws(JSONError) -> JSONValue {
    try JSONTape(bytes, limits: limits).root.value
  }

  package func encoded() -> [UInt8] {
    var bytes: [UInt8] = []
    write(into: &bytes)
    return bytes
  }

  /// With members in the order of their names, as Go writes maps: equal values have equal bytes.
  package func encodedSorted() -> [UInt8] {
    var text = TextBuffer()
    write(into: &text, isSorted: true)
    return text.array
  }

  package var text: String { text(after: "") }

  /// The prefix and the text, without a string in between.
  package func text(after prefix: StaticString) -> String {
    var text = TextBuffer()
    text.append(utf8: prefix)
    write(into: &text)
    return text.string
  }

  package func write(into bytes: inout [UInt8]) {
    var text = TextBuffer()
    write(into: &text)
    text.copy(to: &bytes)
  }

  func write(into bytes: inout TextBuffer, isSorted: Bool = false) {
    switch self {
    case .null: bytes.append(utf8: "null")
    case .bool(let value): bytes.append(utf8: value ? "true" : "false")
    case .number(let number): bytes.append(text: number.text)
    case .string(let text): JSONWriting.string(text, into: &bytes)
    case .array(let items):
      bytes.append(UInt8(ascii: "["))
      var isFirst = true
      for item in items {
        if !isFirst { bytes.append(UInt8(ascii: ",")) }
        isFirst = false
        item.write(into: &bytes, isSorted: isSorted)
      }
      bytes.append(UInt8(ascii: "]"))
    case .object(let object):
      if object.isEmpty { return bytes.append(utf8: "{}") }
      if isSorted, !object.isSorted { return Self.write(object.sorted(), into: &bytes, isSorted: true) }
      Self.write(object, into: &bytes, isSorted: isSorted)
    }
  }

  private static func write(
    _ members: some Sequence<(key: String, value: JSONValue)>, into bytes: inout TextBuffer, isSorted: Bool
  ) {
    bytes.append(UInt8(ascii: "{"))
    var isFirst = true
    for (key, value) in members {
      if !isFirst { bytes.append(UInt8(ascii: ",")) }
      isFirst = false
      JSONWriting.string(key, into: &bytes)
      bytes.append(UInt8(ascii: ":"))
      value.write(into: &bytes, isSorted: isSorted)
    }
    bytes.append(UInt8(ascii: "}"))
  }

  /// Over several lines, two spaces a level: what `?pretty=true` asks for.
  package func pretty() -> [UInt8] {
    var text = TextBuffer()
    writePretty(into: &text, level: 0)
    return text.array
  }

  private func writePretty(into bytes: inout TextBuffer, level: Int) {
    func newLine(_ level: Int) {
      bytes.append(UInt8(ascii: "\n"))
      for _ in 0..<level { bytes.append(utf8: "  ") }
    }
    switch self {
    case .array(let items) where !items.isEmpty:
      bytes.append(UInt8(ascii: "["))
      for (at, item) in items.enumerated() {
        if at > 0 { bytes.append(UInt8(ascii: ",")) }
        newLine(level + 1)
        item.writePretty(into: &bytes, level: level + 1)
      }
      newLine(level)
      bytes.append(UInt8(ascii: "]"))
    case .object(let object) where !object.isEmpty:
      bytes.append(UInt8(ascii: "{"))
      var isFirst = true
      for (key, value) in object {
        if !isFirst { bytes.append(UInt8(ascii: ",")) }
        isFirst = false
        newLine(level + 1)
        JSONWriting.string(key, into: &bytes)
        bytes.append(utf8: ": ")
        value.writePretty(into: &bytes, level: level + 1)
      }
      newLine(level)
      bytes.append(UInt8(ascii: "}"))
    default: write(into: &bytes)
    }
  }
}

extension JSONTape {
  /// The text on one line, and valid UTF-8.
  package func encoded() -> [UInt8] {
    var text = TextBuffer(capacity: bytes.count)
    write(into: &text)
    return text.array
  }

  /// What programs wrote has that form already, and is copied.
  func write(into text: inout TextBuffer) {
    bytes.withUnsafeBufferPointer { source in
      if !hasBlanks, source.isASCII { text.append(contentsOf: source) } else { root.value.write(into: &text) }
    }
  }
}

enum JSONWriting {
  /// 0: as it is; 1: escaped as `\u00XX`; 2: may begin U+2028 or U+2029; else the letter after a backslash.
  @inline(__always)
  private static func escape(_ byte: UInt8) -> UInt8 {
    switch byte {
    case UInt8(ascii: "\""): UInt8(ascii: "\"")
    case UInt8(ascii: "\\"): UInt8(ascii: "\\")
    case 0x08: UInt8(ascii: "b")
    case 0x0C: UInt8(ascii: "f")
    case 0x0A: UInt8(ascii: "n")
    case 0x0D: UInt8(ascii: "r")
    case 0x09: UInt8(ascii: "t")
    case 0..<0x20, UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "&"): 1
    case 0xE2: 2
    default: 0
    }
  }

  private static let hex = Array("0123456789abcdef".utf8)

  static func string(_ text: String, into bytes: inout TextBuffer) {
    text.withBytes { string($0, into: &bytes) }
  }

  /// A text of valid UTF-8, with its quotes.
  static func string(_ text: UnsafeBufferPointer<UInt8>, into bytes: inout TextBuffer) {
    bytes.append(UInt8(ascii: "\""))
    var from = 0
    var at = ordinaryEnd(text, 0)
    while at < text.count {
      // Each way on from here goes to the next that isn't ordinary.
      defer { at = ordinaryEnd(text, at) }
      let byte = text[at]
      let escape = escape(byte)
      if escape == 2 {
        guard at + 2 < text.count, text[at + 1] == 0x80, text[at + 2] & 0xFE == 0xA8 else {
          at += 1
          continue
        }
        bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[from..<at]))
        bytes.append(utf8: text[at + 2] == 0xA8 ? "\\u2028" : "\\u2029")
        at += 3
      } else {
        bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[from..<at]))
        if escape == 1 {
          bytes.append(utf8: "\\u00")
          bytes.append(hex[Int(byte >> 4)])
          bytes.append(hex[Int(byte & 15)])
        } else {
          bytes.append(UInt8(ascii: "\\"))
          bytes.append(escape)
        }
        at += 1
      }
      from = at
    }
    bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[from..<text.count]))
    bytes.append(UInt8(ascii: "\""))
  }

  /// Whether the text is ASCII and needs no escapes. Most texts are a few bytes long, so it has no branch for each.
  @inline(__always)
  static func isVerbatim(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
    text.count < 64
      && isSpecial.withUnsafeBufferPointer { table in text.reduce(0) { $0 | table[Int($1)] } == 0 }
  }

  private static let isSpecial: [UInt8] = (0...255).map { $0 < 0x80 ? escape($0) : 1 }

  /// Where a byte stands next that `escape` has something for; the end where none does. Eight bytes at a time.
  @inline(__always)
  private static func ordinaryEnd(_ text: UnsafeBufferPointer<UInt8>, _ from: Int) -> Int {
    let ones: UInt64 = 0x0101_0101_0101_0101
    let highs: UInt64 = 0x8080_8080_8080_8080
    /// Has a byte's high bit set where it is zero; above the first such byte it may tell of others wrongly.
    func zeros(_ word: UInt64) -> UInt64 { (word &- ones) & ~word & highs }
    var at = from
    while let start = text.baseAddress, at + 8 <= text.count {
      let word = UnsafeRawPointer(start + at).loadUnaligned(as: UInt64.self)
      let controls = (word &- ones &* 0x20) & ~word & highs
      // A quote and an ampersand differ in one bit, as `<` and `>` do.
      let found =
        controls | zeros((word | ones &* 0x04) ^ (ones &* 0x26))
        | zeros((word | ones &* 0x02) ^ (ones &* 0x3E)) | zeros(word ^ (ones &* 0x5C))
        | zeros(word ^ (ones &* 0xE2))
      if found != 0 { return at + found.trailingZeroBitCount / 8 }
      at += 8
    }
    while at < text.count, escape(text[at]) == 0 { at += 1 }
    return at
  }
}
