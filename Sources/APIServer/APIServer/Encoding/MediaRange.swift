/// One clause of an `Accept` header, or a `Content-Type`: RFC 9110 §12.5.1, with parameters in lower-case
/// names.
struct MediaRange: Sendable, Equatable {
  var type: String
  var subtype: String
  var parameters: [(name: String, value: String)]
  /// Thousandths.
  var quality: Int

  func parameter(_ name: String) -> String? { parameters.first { $0.name == name }?.value }

  func covers(_ type: String, _ subtype: String) -> Bool {
    (self.type == "*" || self.type == type) && (self.subtype == "*" || self.subtype == subtype)
  }

  static func == (one: Self, other: Self) -> Bool {
    one.type == other.type && one.subtype == other.subtype && one.quality == other.quality
      && one.parameters.elementsEqual(other.parameters) { $0 == $1 }
  }

  /// nil for what is no media type.
  init?(_ text: some StringProtocol) {
    var parts = Self.split(text, at: UInt8(ascii: ";"))
    guard !parts.isEmpty else { return nil }
    let names = Self.split(parts.removeFirst(), at: UInt8(ascii: "/")).map { $0.lowercased() }
    switch names.count {
    case 1 where names[0] == "*": (type, subtype) = ("*", "*")
    case 2 where !names[0].isEmpty && !names[1].isEmpty: (type, subtype) = (names[0], names[1])
    default: return nil
    }
    parameters = []
    quality = 1000
    for part in parts {
      let pair = Self.split(part, at: UInt8(ascii: "="), once: true)
      guard pair.count == 2 else { continue }
      let name = pair[0].lowercased()
      let value =
        pair[1].hasPrefix("\"") && pair[1].hasSuffix("\"") ? String(pair[1].dropFirst().dropLast()) : pair[1]
      if name == "q" {
        quality = Self.thousandths(value) ?? 0
      } else {
        parameters.append((name, value))
      }
    }
  }

  /// The clauses of a header, those that are preferred first; what can't be read is left out.
  static func list(_ header: String) -> [MediaRange] {
    let clauses = split(header, at: UInt8(ascii: ",")).prefix(100)
    let ranges = clauses.compactMap { MediaRange($0) }.filter { $0.quality > 0 }
    // Sorted by quality alone, and else as they stand: `sort` keeps no order.
    return ranges.enumerated().sorted { one, other in
      (other.element.quality, one.offset) < (one.element.quality, other.offset)
    }.map(\.element)
  }

  /// The parts, without the blanks around them.
  private static func split(_ text: some StringProtocol, at mark: UInt8, once: Bool = false) -> [String] {
    func isBlank(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
    let parts = String(text).utf8.split(
      separator: mark, maxSplits: once ? 1 : .max, omittingEmptySubsequences: false)
    return parts.map {
      var rest = $0.drop(while: isBlank)
      while let last = rest.last, isBlank(last) { rest = rest.dropLast() }
      return String(decoding: rest, as: UTF8.self)
    }
  }

  private static func thousandths(_ text: String) -> Int? {
    guard let value = Double(text), value >= 0, value <= 1 else { return nil }
    return Int((value * 1000).rounded())
  }
}
