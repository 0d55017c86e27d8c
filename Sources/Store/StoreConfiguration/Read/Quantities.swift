/// Parses durations and sizes as people write them in `cluster.conf` and in flags.
package enum Quantities {
  /// Parses Go's form, such as `20ms`, `1.5s` or `1h30m`, and also days (`7d`). Negative values are invalid.
  package static func duration(_ text: String) -> Duration? {
    guard let terms = terms(of: text) else { return nil }
    var nanoseconds: Int128 = 0
    for term in terms {
      guard let scale = nanosecondsPerUnit[term.unit] else { return nil }
      nanoseconds += term.multiplied(by: scale)
    }
    return Int64(exactly: nanoseconds).map { .nanoseconds($0) }
  }

  /// Parses a size into bytes. As in Kubernetes, `4MB` and `4M` are decimal, and `4MiB` and `4Mi` are binary.
  static func size(_ text: String) -> Int? {
    guard let terms = terms(of: text), terms.count == 1 else { return nil }
    var unit = terms[0].unit.lowercased()
    if unit.hasSuffix("b") { unit.removeLast() }
    return bytesPerUnit[unit].flatMap { Int(exactly: terms[0].multiplied(by: $0)) }
  }

  /// The micro sign and the Greek letter mu look the same, and Go accepts both.
  private static let nanosecondsPerUnit: [String: Int128] = [
    "ns": 1, "us": 1_000, "\u{B5}s": 1_000, "\u{3BC}s": 1_000, "ms": 1_000_000, "s": 1_000_000_000,
    "sec": 1_000_000_000, "m": 60_000_000_000, "min": 60_000_000_000, "h": 3_600_000_000_000,
    "d": 86_400_000_000_000,
  ]

  private static let bytesPerUnit: [String: Int128] = [
    "": 1, "k": 1_000, "m": 1_000_000, "g": 1_000_000_000, "t": 1_000_000_000_000,
    "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40,
  ]

  /// A decimal number, `digits / divisor`, and its unit.
  private struct Term {
    var digits: Int128
    var divisor: Int128
    var unit: String

    func multiplied(by scale: Int128) -> Int128 { digits * scale / divisor }
  }

  /// Returns at least one term. The limits on length keep all arithmetic within 128 bits.
  private static func terms(of text: String) -> [Term]? {
    func isNumeric(_ character: Character) -> Bool {
      character.isASCII && (character.isNumber || character == ".")
    }
    guard text.utf8.count <= 64 else { return nil }
    var terms: [Term] = []
    var rest = text.drop(while: \.isWhitespace)
    repeat {
      let number = rest.prefix(while: isNumeric)
      rest = rest[number.endIndex...].drop(while: \.isWhitespace)
      let unit = rest.prefix { !isNumeric($0) && !$0.isWhitespace }
      rest = rest[unit.endIndex...].drop(while: \.isWhitespace)
      let parts = number.split(separator: ".", omittingEmptySubsequences: false)
      guard parts.count <= 2, number.count <= 20, let digits = Int128(parts.joined()) else { return nil }
      let divisor = parts.dropFirst().joined().reduce(Int128(1)) { power, _ in power * 10 }
      terms.append(Term(digits: digits, divisor: divisor, unit: String(unit)))
    } while !rest.isEmpty
    return terms
  }
}
