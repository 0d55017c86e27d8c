/// The name of a user or a role. Names are compared byte by byte, as in etcd. `String` would treat two Unicode
/// spellings as one name, by rules that can differ between the builds of two members.
package struct AuthName: Hashable, Comparable, Sendable, ExpressibleByStringLiteral {
  /// The name of the administrator, and of the role that permits everything.
  package static let root: AuthName = "root"

  package let bytes: [UInt8]

  package init(bytes: [UInt8]) {
    self.bytes = bytes
  }

  package init(_ text: String) {
    bytes = Array(text.utf8)
  }

  package init(stringLiteral text: String) {
    self.init(text)
  }

  package var text: String { String(decoding: bytes, as: UTF8.self) }

  package func hash(into hasher: inout Hasher) {
    bytes.withUnsafeBytes { hasher.combine(bytes: $0) }
  }

  package static func < (left: AuthName, right: AuthName) -> Bool {
    left.bytes.lexicographicallyPrecedes(right.bytes)
  }
}
