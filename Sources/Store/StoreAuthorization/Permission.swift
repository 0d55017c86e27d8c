/// What a request does with a range of keys.
package enum KeyAccess: Hashable, Sendable {
  case read
  case write
}

/// One grant of a role, as the client spelled it.
package struct Permission: Hashable, Sendable {
  /// The numbers of `authpb.Permission.Type`. As in etcd, an unknown number is stored and permits nothing.
  package struct Kind: RawRepresentable, Hashable, Sendable {
    package static let read = Kind(rawValue: 0)
    package static let write = Kind(rawValue: 1)
    package static let readWrite = Kind(rawValue: 2)

    package let rawValue: Int32

    package init(rawValue: Int32) {
      self.rawValue = rawValue
    }
  }

  package var kind: Kind
  package var key: [UInt8]
  /// Empty for the single key, one zero byte for all keys from `key` on, or else the first key outside.
  package var end: [UInt8]

  package init(_ kind: Kind, key: [UInt8], end: [UInt8] = []) {
    self.kind = kind
    self.key = key
    self.end = end
  }

  /// Whether the range holds at least one key.
  package var isValid: Bool {
    !key.isEmpty && (end.isEmpty || end == [0] || key.lexicographicallyPrecedes(end))
  }

  func permits(_ access: KeyAccess) -> Bool {
    kind == .readWrite || kind == (access == .read ? .read : .write)
  }
}
