internal import PKI

/// A SHA-256.
package struct Digest: Sendable, Hashable {
  let bytes: [UInt8]

  package init(of bytes: [UInt8]) { self.bytes = SHA256.hash(bytes) }

  /// The texts are separated by a byte that UTF-8 never has.
  package init(of texts: [String]) { self.init(of: Array(texts.map(\.utf8).joined(separator: [0xFF]))) }

  /// The bytes are random enough as they are.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
  }
}
