/// What follows a backslash in a string or bytes literal.
struct Escape {
  /// The value before the digits are read.
  private(set) var value: UInt32 = 0
  private(set) var digitCount = 0
  private(set) var radix: UInt32 = 16

  init?(_ letter: Unicode.Scalar) {
    switch letter {
    case "\\", "'", "\"", "?", "`": value = letter.value
    case "a": value = 7
    case "b": value = 8
    case "t": value = 9
    case "n": value = 10
    case "v": value = 11
    case "f": value = 12
    case "r": value = 13
    case "x", "X": digitCount = 2
    case "u": digitCount = 4
    case "U": digitCount = 8
    case "0"..."3": (value, digitCount, radix) = (letter.value - 48, 2, 8)
    default: return nil
    }
  }
}

extension Token {
  /// The value of a literal, or nil for another token. `minus` is the sign before a number.
  func literal(minus: Token? = nil) throws(Issue) -> CELValue? {
    let sign = minus?.text ?? ""
    let radix = text.hasPrefix("0x") ? 16 : 10
    let digits = text.dropFirst(radix == 16 ? 2 : 0)
    let value: CELValue?
    switch kind {
    case .int: value = Int64(sign + digits, radix: radix).map(CELValue.int)
    case .uint: value = UInt64(digits.dropLast(), radix: radix).map(CELValue.uint)
    case .double: value = Double(sign + text).flatMap { $0.isFinite ? .double($0) : nil }
    case .string: return .string(String(decoding: try unquoted(), as: UTF8.self))
    case .bytes: return .bytes(try unquoted())
    case .symbol: return text == "null" ? .null : Bool(text).map(CELValue.bool)
    default: return nil
    }
    guard let value else {
      let name = kind == .int ? "int" : kind == .uint ? "uint" : "double"
      throw Issue("invalid \(name) literal", offset: (minus ?? self).offset)
    }
    return value
  }

  /// The lexer has checked the quotes and the form of the escapes.
  private func unquoted() throws(Issue) -> [UInt8] {
    var rest = Array(text.utf8).dropFirst(kind == .bytes ? 1 : 0)
    let isRaw = rest.first == UInt8(ascii: "r") || rest.first == UInt8(ascii: "R")
    if isRaw { rest.removeFirst() }
    let quotes = rest.count >= 6 && rest.prefix(3).allSatisfy { $0 == rest.first } ? 3 : 1
    rest = rest.dropFirst(quotes).dropLast(quotes)
    var bytes: [UInt8] = []
    while let next = rest.popFirst() {
      if next == UInt8(ascii: "\r") {
        if rest.first != UInt8(ascii: "\n") { bytes.append(UInt8(ascii: "\n")) }
      } else if next == UInt8(ascii: "\\"), !isRaw, let escape = Escape(Unicode.Scalar(rest.removeFirst())) {
        let value = rest.prefix(escape.digitCount).reduce(escape.value) {
          $0 * escape.radix + UInt32(Character(Unicode.Scalar($1)).hexDigitValue ?? 0)
        }
        rest.removeFirst(escape.digitCount)
        if kind == .bytes, escape.digitCount <= 2 {
          bytes.append(UInt8(value))
        } else if kind == .string, let scalar = Unicode.Scalar(value) {
          bytes += String(scalar).utf8
        } else {
          throw Issue(
            kind == .bytes ? "unable to unescape string" : "invalid unicode code point", offset: offset)
        }
      } else {
        bytes.append(next)
      }
    }
    return bytes
  }
}
