internal import KubeObject

/// A version by Semantic Versioning 2.0.0. Its build metadata is checked and dropped: it has no precedence.
package struct SemanticVersion: Comparable, Sendable {
  private typealias Bytes = ArraySlice<UInt8>

  /// Numbers precede words.
  private enum Identifier: Comparable {
    case number(UInt64)
    case word(String)
  }

  /// Major, minor and patch.
  package let numbers: [UInt64]
  private let prerelease: [Identifier]

  package init(_ text: String) throws(FormatError) {
    if text.isEmpty { throw FormatError("Version string empty") }
    let parts = Array(text.utf8)[...].fields(separatedBy: ".", limit: 3)
    guard parts.count == 3 else { throw FormatError("No Major.Minor.Patch elements found") }
    let (release, build) = parts[2].cut(at: "+")
    let (patch, prerelease) = release.cut(at: "-")
    numbers = try [
      Self.number(parts[0], "Major number"), Self.number(parts[1], "Minor number"),
      Self.number(patch, "Patch number"),
    ]
    self.prerelease = try (prerelease?.fields(separatedBy: ".") ?? []).map(Self.identifier)
    for part in build?.fields(separatedBy: ".") ?? [] { try Self.checkWord(part, "Build meta data") }
  }

  /// Also accepts a leading `v`, leading zeros, and a missing minor or patch number.
  package init(normalizing text: String) throws(FormatError) {
    let bytes = Array(text.utf8).dropFirst(text.utf8.starts(with: "v".utf8) ? 1 : 0)
    var parts: [String] = bytes.fields(separatedBy: ".", limit: 3).map { part in
      guard part.count > 1 else { return part.text }
      let rest = part.drop { $0 == UInt8(ascii: "0") }
      return (rest.first?.isDigit == true ? "" : "0") + rest.text
    }
    if parts.count < 3, parts[parts.count - 1].utf8.contains(where: "+-".utf8.contains) {
      throw FormatError("short version cannot contain PreRelease/Build meta data")
    }
    while parts.count < 3 { parts.append("0") }
    try self.init(parts.joined(separator: "."))
  }

  package static func < (one: Self, other: Self) -> Bool {
    if one.numbers != other.numbers { return one.numbers.lexicographicallyPrecedes(other.numbers) }
    if one.prerelease.isEmpty { return false }
    return other.prerelease.isEmpty || one.prerelease.lexicographicallyPrecedes(other.prerelease)
  }

  private static func number(_ digits: Bytes, _ role: String) throws(FormatError) -> UInt64 {
    guard digits.allSatisfy(\.isDigit) else { throw invalidCharacters(digits, role) }
    if digits.count > 1, digits.first == UInt8(ascii: "0") {
      throw FormatError("\(role) must not contain leading zeroes \(goQuoted(digits.text))")
    }
    guard let number = UInt64(digits.text) else {
      let reason = digits.isEmpty ? "invalid syntax" : "value out of range"
      throw FormatError("strconv.ParseUint: parsing \(goQuoted(digits.text)): \(reason)")
    }
    return number
  }

  private static func identifier(_ part: Bytes) throws(FormatError) -> Identifier {
    try checkWord(part, "Prerelease")
    return part.allSatisfy(\.isDigit)
      ? .number(try number(part, "Numeric PreRelease version")) : .word(part.text)
  }

  private static func checkWord(_ part: Bytes, _ role: String) throws(FormatError) {
    if part.isEmpty { throw FormatError("\(role) is empty") }
    guard part.isAlphanumeric(or: "-") else { throw invalidCharacters(part, role) }
  }

  private static func invalidCharacters(_ part: Bytes, _ role: String) -> FormatError {
    FormatError("Invalid character(s) found in \(role.lowercased()) \(goQuoted(part.text))")
  }
}
