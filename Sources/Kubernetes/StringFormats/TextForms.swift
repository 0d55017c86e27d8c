internal import KubeObject

/// An address as mail has it (RFC 5322): `a@b.c`, or `Some Name <a@b.c>`.
enum EmailText {
  static func isAddress(_ text: String) -> Bool {
    var address = Array(text.utf8)[...]
    while address.first == 0x20 { address = address.dropFirst() }
    while address.last == 0x20 { address = address.dropLast() }
    if address.last == UInt8(ascii: ">") {
      guard let open = address.lastIndex(of: UInt8(ascii: "<")) else { return false }
      address = address[(open + 1)...].dropLast()
    }
    guard let at = address.lastIndex(of: UInt8(ascii: "@")) else { return false }
    let local = address[..<at]
    let domain = address[(at + 1)...]
    let isQuoted = local.count > 1 && local.first == UInt8(ascii: "\"") && local.last == UInt8(ascii: "\"")
    let isLiteral = domain.count > 2 && domain.first == UInt8(ascii: "[") && domain.last == UInt8(ascii: "]")
    return (isQuoted || isDotted(local)) && (isLiteral || isDotted(domain))
  }

  private static func isDotted(_ text: ArraySlice<UInt8>) -> Bool {
    text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).allSatisfy { part in
      !part.isEmpty
        && part.allSatisfy { byte in
          byte >= 0x80 || (byte | 0x20) &- 97 < 26 || byte &- 48 < 10
            || "!#$%&'*+-/=?^_`{|}~".utf8.contains(byte)
        }
    }
  }
}

/// Lengths of time in Go's form, `1h30m`, or Scala's, `3 days`.
package enum DurationText {
  /// Each with its short names, and the stem that its longer names begin with.
  private static let units: [(names: [String], stem: String, nanoseconds: Int64)] = [
    (["ns"], "nano", 1), (["us", "µs"], "micro", 1000), (["ms"], "milli", 1_000_000),
    (["s"], "sec", 1_000_000_000), (["m"], "min", 60_000_000_000), (["h", "hr"], "hour", 3_600_000_000_000),
    (["d"], "day", 86_400_000_000_000), (["w", "wk"], "week", 604_800_000_000_000),
  ]

  static func isDuration(_ text: String) -> Bool { nanoseconds(text) != nil }

  /// As in Go, a length in Scala's form that overflows wraps around.
  package static func nanoseconds(_ text: String) -> Int64? {
    if let nanoseconds = GoDuration.parse(text) { return nanoseconds }
    var rest = text[...]
    var sum: Int64?
    func skipSpaces() { rest = rest.drop { $0.isWhitespace } }
    skipSpaces()
    while !rest.isEmpty {
      let digits = rest.prefix { $0.isASCII && $0.isNumber }
      rest = rest.dropFirst(digits.count)
      skipSpaces()
      let letters = rest.prefix { ($0.isASCII && $0.isLetter) || $0 == "µ" }
      rest = rest.dropFirst(letters.count)
      skipSpaces()
      guard let count = Int64(digits), !letters.isEmpty else { return nil }
      let name = letters.lowercased()
      guard let unit = units.first(where: { $0.names.contains(name) || name.hasPrefix($0.stem) }) else {
        continue
      }
      sum = (sum ?? 0) &+ count &* unit.nanoseconds
    }
    return sum
  }
}

/// Numbers with a digit that checks the others.
enum BookNumbers {
  private static func digits(_ text: String) -> [Int] {
    text.utf8.compactMap { $0 == UInt8(ascii: "-") || $0 == 0x20 ? nil : Int($0) - 48 }
  }

  static func isISBN10(_ text: String) -> Bool {
    let digits = digits(text)
    guard digits.count == 10, digits.dropLast().allSatisfy({ (0...9).contains($0) }), let last = digits.last,
      (0...9).contains(last) || last == 40
    else { return false }
    // An X at the end is ten.
    let sum = digits.dropLast().enumerated().reduce(0) { $0 + ($1.offset + 1) * $1.element }
    return (sum + 10 * (last == 40 ? 10 : last)) % 11 == 0
  }

  static func isISBN13(_ text: String) -> Bool {
    let digits = digits(text)
    guard digits.count == 13, digits.allSatisfy({ (0...9).contains($0) }) else { return false }
    return digits.enumerated().reduce(0) { $0 + ($1.offset % 2 == 0 ? 1 : 3) * $1.element } % 10 == 0
  }

  /// By Luhn's sum; what is no digit is passed over.
  static func isCreditCard(_ text: String) -> Bool {
    let digits = text.utf8.compactMap { $0 &- 48 < 10 ? Int($0 - 48) : nil }
    guard (13...16).contains(digits.count), let first = digits.first, (1...6).contains(first) else {
      return false
    }
    let sum = digits.reversed().enumerated().reduce(0) { sum, digit in
      let value = digit.offset % 2 == 0 ? digit.element : digit.element * 2
      return sum + (value > 9 ? value - 9 : value)
    }
    return sum % 10 == 0
  }
}
