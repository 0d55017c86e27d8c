/// Implements `metadata.generateName`: the client's prefix and five random characters. Their alphabet has no
/// vowels and no look-alikes, so that the suffix spells no word.
package enum GeneratedName {
  package static let alphabet = Array("bcdfghjklmnpqrstvwxz2456789".utf8)
  package static let suffixLength = 5
  /// The prefix is cut so that the whole stays a DNS label.
  package static let maxPrefixBytes = 63 - suffixLength

  package static func make(prefix: String, random: (Int) -> Int) -> String {
    var bytes = Array(prefix.utf8.prefix(maxPrefixBytes))
    for _ in 0..<suffixLength { bytes.append(alphabet[random(alphabet.count)]) }
    return String(decoding: bytes, as: UTF8.self)
  }
}
