internal import CEL
internal import KubeObject

/// A clause of a format string, such as `%s` or `%.3f`.
struct FormatClause {
  private enum Verb: Unicode.Scalar {
    case string = "s"
    case decimal = "d"
    case fixed = "f"
    case scientific = "e"
    case binary = "b"
    case octal = "o"
    case hex = "x"
    case upperHex = "X"
  }

  private let verb: Verb
  private var precision = 6

  private static let maxPrecision = 255
  /// JSON may be nested deeper than a stack allows.
  private static let maxDepth = 100

  /// Consumes what follows the percent sign.
  init(_ rest: inout Substring.UnicodeScalarView) throws(EvaluationError) {
    func invalid(_ reason: String) -> EvaluationError {
      .failed("could not parse formatting clause: " + reason)
    }
    if rest.first == "." {
      let digits = String(rest.dropFirst().prefix { ("0"..."9").contains($0) })
      rest = rest.dropFirst(1 + digits.utf8.count)
      if rest.isEmpty {
        throw invalid("error while parsing precision: could not find end of precision specifier")
      }
      guard let number = Int(digits), number <= Self.maxPrecision else {
        throw invalid("error while parsing precision: it must be a number up to \(Self.maxPrecision)")
      }
      precision = number
    }
    let letter = rest.removeFirst()
    guard let verb = Verb(rawValue: letter) else {
      throw invalid("unrecognized formatting clause \"\(letter)\"")
    }
    self.verb = verb
  }

  func accepts(_ type: CELType) -> Bool {
    switch (verb, type) {
    case (_, .dyn): true
    case (.string, .opaque), (.string, .object), (.string, .parameter): false
    case (.string, _): true
    // The strings are "NaN", "Infinity" and "-Infinity".
    case (.fixed, _), (.scientific, _): type == .double || type == .string
    case (_, .int), (_, .uint), (.binary, .bool): true
    case (.hex, _), (.upperHex, _): type == .string || type == .bytes
    default: false
    }
  }

  func mismatch(_ typeName: String) -> EvaluationError {
    let rule =
      switch verb {
      case .string:
        "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps"
      case .decimal: "decimal clause can only be used on integers"
      case .fixed: "fixed-point clause can only be used on doubles"
      case .scientific: "scientific clause can only be used on doubles"
      case .binary: "only integers and bools can be formatted as binary"
      case .octal: "octal clause can only be used on integers"
      case .hex, .upperHex: "only integers, byte buffers, and strings can be formatted as hex"
      }
    return .failed("\(rule), was given \(typeName)")
  }

  func text(of value: CELValue, _ call: Arguments) throws(EvaluationError) -> String {
    if verb == .hex || verb == .upperHex { try call.addWork(value.size ?? 0) }
    let text: String? =
      switch (verb, value) {
      case (.string, .list), (.string, .map): try Self.literal(value, depth: 0, call)
      case (.string, .optional), (.string, .opaque): nil
      case (.string, .bytes(let bytes)): try Self.decoded(bytes)
      case (.string, _): value.description
      case (.fixed, _): Self.number(value).map { DecimalText.grouped($0, precision: precision) }
      // cel-go takes the precision for a width here.
      case (.scientific, _): Self.number(value).map { DecimalText.scientific($0, width: precision) }
      case (_, .int(let number)): digits(number)
      case (_, .uint(let number)): digits(number)
      case (.binary, .bool(let flag)): flag ? "1" : "0"
      case (.hex, .string(let text)), (.upperHex, .string(let text)): hex(Array(text.utf8))
      case (.hex, .bytes(let bytes)), (.upperHex, .bytes(let bytes)): hex(bytes)
      default: nil
      }
    guard let text else { throw mismatch(value.typeName) }
    try call.addWork(bytes: text.utf8.count)
    return text
  }

  private func digits(_ number: some BinaryInteger) -> String {
    let radix = verb == .decimal ? 10 : verb == .binary ? 2 : verb == .octal ? 8 : 16
    return String(number, radix: radix, uppercase: verb == .upperHex)
  }

  private func hex(_ bytes: [UInt8]) -> String {
    bytes.reduce(into: "") { $0 += ($1 < 16 ? "0" : "") + digits($1) }
  }

  private static func decoded(_ bytes: [UInt8]) throws(EvaluationError) -> String {
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw .failed(
        #"could not convert argument "invalid UTF-8 in bytes, cannot convert to string" to string"#)
    }
    return text
  }

  private static func number(_ value: CELValue) -> Double? {
    if case .double(let number) = value { return number }
    return value.string.flatMap { ["NaN", "Infinity", "-Infinity"].contains($0) ? Double($0) : nil }
  }

  /// A list, a map or a part of them, which is written as in an expression.
  private static func literal(_ value: CELValue, depth: Int, _ call: Arguments) throws(EvaluationError)
    -> String
  {
    guard depth < maxDepth else { throw .failed("the value is nested too deeply") }
    try call.addWork(bytes: 16 + (value.size ?? 0))
    switch value {
    case .string(let text): return goQuoted(text)
    case .bytes(let bytes): return "b" + goQuoted(try decoded(bytes))
    case .timestamp: return "timestamp(\"\(value)\")"
    case .duration: return "duration(\"\(value)\")"
    case .double(let number):
      return number.isFinite ? DecimalText.plain(number, precision: 6) : "\"\(value)\""
    case .list(let list):
      var parts: [String] = []
      for element in try list.elements() { parts.append(try literal(element, depth: depth + 1, call)) }
      return "[" + parts.joined(separator: ", ") + "]"
    case .map(let map):
      var parts: [(key: ExactText, value: String)] = []
      for entry in try map.entries() {
        let key = try literal(entry.key, depth: depth + 1, call)
        parts.append((ExactText(key), try literal(entry.value, depth: depth + 1, call)))
      }
      parts.sort { $0.key < $1.key }
      return "{" + parts.map { "\($0.key):\($0.value)" }.joined(separator: ", ") + "}"
    case .optional, .opaque: throw .failed("no formatting function for \(value.typeName)")
    default: return value.description
    }
  }
}
