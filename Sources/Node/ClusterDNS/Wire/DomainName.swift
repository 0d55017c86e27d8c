internal import KubeObject

/// An absolute domain name. Its labels have 1 to 63 bytes, and its wire form at most 255 (RFC 1035, section 2.3.4).
///
/// It keeps its case, because clients expect to get it back, but compares without.
package struct DomainName: Hashable, Sendable, CustomStringConvertible {
  static let root = DomainName(checked: [])

  let labels: [[UInt8]]

  private init(checked labels: [[UInt8]]) { self.labels = labels }

  init?(labels: [[UInt8]]) {
    guard labels.allSatisfy({ (1...63).contains($0.count) }), labels.reduce(1, { $0 + $1.count + 1 }) <= 255
    else { return nil }
    self.labels = labels
  }

  /// Parses labels that are separated by dots, with or without one at the end. There are no escapes.
  package init?(_ text: String) {
    let bytes = text.utf8.dropLast(text.hasSuffix(".") ? 1 : 0)
    self.init(
      labels: bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).map(Array.init))
  }

  /// The labels in lower case.
  var words: [String] { labels.map { String(decoding: $0.map(Self.lowercased), as: UTF8.self) } }

  package var description: String { words.joined(separator: ".") + "." }

  /// As in a message, without compression.
  var wireForm: [UInt8] { labels.flatMap { [UInt8($0.count)] + $0 } + [0] }

  var inLowerCase: DomainName { DomainName(checked: labels.map { $0.map(Self.lowercased) }) }

  var parent: DomainName? { labels.isEmpty ? nil : DomainName(checked: Array(labels.dropFirst())) }

  func prefixed(by words: String...) -> DomainName? {
    DomainName(labels: words.map { Array($0.utf8) } + labels)
  }

  /// The words in front of the parent's, or nil if this name is not the parent or below it.
  func words(under parent: DomainName) -> [String]? {
    guard DomainName(checked: labels.suffix(parent.labels.count)) == parent else { return nil }
    return words.dropLast(parent.labels.count)
  }

  /// The address that a name under in-addr.arpa or ip6.arpa stands for.
  var reversedAddress: IPAddress? {
    let words = words
    let digits = words.dropLast(2).reversed()
    if words.count == 6, words.suffix(2) == ["in-addr", "arpa"] {
      return IPAddress(digits.joined(separator: "."))
    }
    guard words.count == 34, words.suffix(2) == ["ip6", "arpa"], digits.allSatisfy({ $0.utf8.count == 1 }),
      digits.allSatisfy({ UInt8($0, radix: 16) != nil })
    else { return nil }
    return UInt128(digits.joined(), radix: 16).map { IPAddress(.v6, $0) }
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.labels.elementsEqual(other.labels) { $0.elementsEqual($1) { lowercased($0) == lowercased($1) } }
  }

  package func hash(into hasher: inout Hasher) {
    for label in labels { hasher.combine(label.map(Self.lowercased)) }
  }

  private static func lowercased(_ byte: UInt8) -> UInt8 { (65...90).contains(byte) ? byte + 32 : byte }
}
