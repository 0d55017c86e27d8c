import StoreConfiguration

/// The type of a flag's value, with the syntax of Go's package `flag`.
enum FlagKind: String {
  case text
  /// Separated by commas.
  case list
  case boolean
  case integer
  /// An integer that is not negative.
  case count
  case duration
  /// A flag of etcd 0.4. Like a boolean it takes a value only after `=`, but any will do.
  case obsolete

  /// Finds a flag by any name that it has had. The result has the present name.
  static func lookUp(_ written: String) -> (name: String, kind: FlagKind)? {
    func kind(of name: String) -> FlagKind? { Flag(rawValue: name)?.row.kind ?? IgnoredFlags.kinds[name] }
    if let kind = kind(of: written) { return (written, kind) }
    let name = written == "log-output" ? "log-outputs" : String(written.trimmingPrefix("experimental-"))
    return kind(of: name).map { (name, $0) }
  }

  /// What to write instead of `text`, or nil if it is valid.
  func expectation(unmetBy text: String) -> String? {
    switch self {
    case .text, .list, .obsolete: nil
    case .boolean: Self.boolean(text) == nil ? "true or false" : nil
    case .integer: Self.integer(text) == nil ? "a whole number" : nil
    case .count: (Self.integer(text) ?? -1) < 0 ? "a whole number that is not negative" : nil
    case .duration: Self.duration(text) == nil ? "a duration with a unit, such as 5s or 1h30m" : nil
    }
  }

  static func boolean(_ text: String) -> Bool? {
    switch text.lowercased() {
    case "1", "t", "true": true
    case "0", "f", "false": false
    default: nil
    }
  }

  /// As in Go, a prefix selects the base, and a leading zero means octal.
  static func integer(_ text: String) -> Int? {
    let sign = text.hasPrefix("-") || text.hasPrefix("+") ? text.prefix(1) : ""
    let digits = text.dropFirst(sign.count).lowercased().filter { $0 != "_" }
    guard digits.allSatisfy({ $0.isLetter || $0.isNumber }) else { return nil }
    for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] where digits.hasPrefix(prefix) {
      return Int(String(sign) + digits.dropFirst(2), radix: radix)
    }
    return Int(String(sign) + digits, radix: digits.hasPrefix("0") ? 8 : 10)
  }

  /// A negative duration turns a feature off, as zero does.
  static func duration(_ text: String) -> Duration? {
    let magnitude = text.hasPrefix("-") || text.hasPrefix("+") ? String(text.dropFirst()) : text
    let duration = magnitude == "0" ? .zero : Quantities.duration(magnitude)
    return duration.map { text.hasPrefix("-") ? .zero : $0 }
  }
}
