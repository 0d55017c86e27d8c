internal import Bytes

/// What a scalar stands for, by the rules of YAML 1.1 that Kubernetes follows: `yes` and `on` are true, `0777`
/// is octal, and a time stays a string.
enum YAMLScalar {
  static let tagPrefix = "tag:yaml.org,2002:"

  /// The value of a plain scalar without a tag.
  static func resolve(_ text: String) -> JSONValue {
    switch text {
    case "", "~", "null", "Null", "NULL": .null
    case "true", "True", "TRUE", "y", "Y", "yes", "Yes", "YES", "on", "On", "ON": true
    case "false", "False", "FALSE", "n", "N", "no", "No", "NO", "off", "Off", "OFF": false
    default: number(text).map(JSONValue.number) ?? .string(text)
    }
  }

  /// The value of a scalar with an explicit tag. A tag that is not known leaves it a string.
  static func resolve(_ text: String, tag: String) throws(YAMLError) -> JSONValue {
    let wanted = tag.hasPrefix(tagPrefix) ? String(tag.dropFirst(tagPrefix.count)) : ""
    if wanted == "binary" {
      guard let bytes = Base64.decode(text.utf8.filter { $0 != 0x0A && $0 != 0x0D }) else {
        throw YAMLError(message: "!!binary value contains invalid base64 data")
      }
      return .string(String(decoding: bytes, as: UTF8.self))
    }
    guard ["null", "bool", "int", "float", "timestamp"].contains(wanted) else { return .string(text) }
    let value = resolve(text)
    let found =
      switch value {
      case .null: "null"
      case .bool: "bool"
      case .number: integer(text) == nil ? "float" : "int"
      default: wanted == "timestamp" && isTimestamp(text) ? "timestamp" : "str"
      }
    guard found == wanted || (found == "int" && wanted == "float") else {
      throw YAMLError(message: "cannot decode !!\(found) `\(shortened(text))` as a !!\(wanted)")
    }
    return value
  }

  /// The usual spelling of a number that JSON does not have, or nil for any other text.
  static func nonFinite(_ text: String) -> String? {
    switch text {
    case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF": ".inf"
    case "-.inf", "-.Inf", "-.INF": "-.inf"
    case ".nan", ".NaN", ".NAN": ".nan"
    default: nil
    }
  }

  /// Whether a reader of YAML 1.1 would take the plain text for something other than a string.
  static func needsQuotes(_ text: String) -> Bool {
    resolve(text).string == nil || nonFinite(text) != nil || text == "<<" || isTimestamp(text)
      || isSexagesimal(text)
  }

  // MARK: Numbers

  private static func number(_ text: String) -> JSONNumber? {
    guard let first = text.utf8.first, first &- 48 < 10 || "+-.".utf8.contains(first) else { return nil }
    if let integer = integer(text) { return JSONNumber(text: integer) }
    let plain = withoutUnderscores(text)
    guard !text.hasPrefix("._"), isFloat(plain), let value = Double(plain), value.isFinite else { return nil }
    return JSONNumber(value)
  }

  private static func withoutUnderscores(_ text: String) -> String {
    let underscore = UInt8(ascii: "_")
    guard text.utf8.contains(underscore) else { return text }
    return String(decoding: text.utf8.filter { $0 != underscore }, as: UTF8.self)
  }

  /// The decimal form of an integer of up to 64 bits in any base.
  static func integer(_ text: String) -> String? {
    var scanner = ASCIIScanner(withoutUnderscores(text))
    let sign = scanner.skip(oneOf: "-") ? "-" : scanner.skip(oneOf: "+") ? "+" : ""
    var radix = 10
    if scanner.rest.count > 1, scanner.skip(oneOf: "0") {
      radix = scanner.skip(oneOf: "xX") ? 16 : scanner.skip(oneOf: "bB") ? 2 : 8
      if radix == 8 { scanner.skip(oneOf: "oO") }
    }
    // The initializers of integers would accept a second sign.
    guard !scanner.skip(oneOf: "+-") else { return nil }
    let digits = String(decoding: scanner.rest, as: UTF8.self)
    if let value = Int64(sign + digits, radix: radix) { return String(value) }
    return sign.isEmpty ? UInt64(digits, radix: radix).map { String($0) } : nil
  }

  private static func isFloat(_ text: String) -> Bool {
    var scanner = ASCIIScanner(text)
    scanner.skip(oneOf: "+-")
    let whole = scanner.digits().count
    let fraction = scanner.skip(oneOf: ".") ? scanner.digits().count : 0
    guard whole + fraction > 0 else { return false }
    if scanner.skip(oneOf: "eE") {
      scanner.skip(oneOf: "+-")
      guard !scanner.digits().isEmpty else { return false }
    }
    return scanner.isAtEnd
  }

  /// Whether the text is a number in base 60, such as `9:30`. Kubernetes reads it as a string; others do not.
  private static func isSexagesimal(_ text: String) -> Bool {
    var scanner = ASCIIScanner(text)
    scanner.skip(oneOf: "+-")
    guard !scanner.digits().isEmpty else { return false }
    while scanner.skip(oneOf: "0123456789_") {}
    guard scanner.skip(oneOf: ":") else { return false }
    repeat {
      let place = scanner.digits()
      guard place.count == 1 || (place.count == 2 && place.lexicographicallyPrecedes("6".utf8)) else {
        return false
      }
    } while scanner.skip(oneOf: ":")
    if scanner.skip(oneOf: ".") { while scanner.skip(oneOf: "0123456789_") {} }
    return scanner.isAtEnd
  }

  /// Whether the text has the form of a date, with or without a time and a zone.
  private static func isTimestamp(_ text: String) -> Bool {
    var scanner = ASCIIScanner(text)
    func field(after separator: String = "") -> Bool {
      (separator.isEmpty || scanner.skip(oneOf: separator)) && (1...2).contains(scanner.digits().count)
    }
    guard scanner.digits().count == 4, field(after: "-"), field(after: "-") else { return false }
    if scanner.isAtEnd { return true }
    guard scanner.skip(oneOf: "Tt ") else { return false }
    while scanner.skip(oneOf: " ") {}
    guard field(), field(after: ":"), field(after: ":") else { return false }
    if scanner.skip(oneOf: ".,") { scanner.digits() }
    while scanner.skip(oneOf: " ") {}
    if !scanner.skip(oneOf: "Z"), field(after: "+-") { _ = field(after: ":") }
    return scanner.isAtEnd
  }

  /// Formats a float like Go's `%g`: with an exponent below 1e-4 and from 1e6 on.
  /// - shortest: Swift's description of the float, which has the fewest digits that identify it.
  static func floatText(_ shortest: String) -> String {
    let sign = shortest.hasPrefix("-") ? "-" : ""
    let (digits, exponent) = JSONNumber.parts(String(shortest.dropFirst(sign.count)))
    if (-4..<6).contains(exponent) || digits == [48] { return JSONNumber(Double(shortest) ?? 0).text }
    let fraction = digits.count > 1 ? "." + String(decoding: digits.dropFirst(), as: UTF8.self) : ""
    let power = (exponent < 0 ? "-" : "+") + (abs(exponent) < 10 ? "0" : "") + String(abs(exponent))
    return sign + String(decoding: digits.prefix(1), as: UTF8.self) + fraction + "e" + power
  }
}
