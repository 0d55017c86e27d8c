internal import CCrypt
internal import PKI
package import StoreAuthorization

/// Hashes and verifies passwords. Both are slow on purpose, so neither may run on an event loop or in apply.
package protocol PasswordHasher: Sendable {
  func hash(_ password: Secret) throws(PasswordError) -> Secret
  func verify(_ password: Secret, against hash: Secret) -> Bool
}

package enum PasswordError: Error, Hashable, Sendable {
  case tooLong
  case containsNUL
  case hashingFailed
}

/// bcrypt from libxcrypt, compatible with the hashes of Go's `x/crypto/bcrypt`, which etcd stores.
package struct Bcrypt: PasswordHasher {
  /// The highest cost of a hash that a client supplies. One verification at this cost takes about two seconds.
  package static let maxSuppliedCost = 15
  /// bcrypt ignores anything beyond this.
  package static let maxPasswordBytes = 72
  private static let hashLength = Int(TERN_BCRYPT_LENGTH)

  private let cost: Int

  package init(cost: Int = 10) {
    precondition((4...31).contains(cost), "the cost of bcrypt is out of range")
    self.cost = cost
  }

  /// Refuses the passwords of which only a part would count.
  package func hash(_ password: Secret) throws(PasswordError) -> Secret {
    guard password.bytes.count <= Self.maxPasswordBytes else { throw .tooLong }
    guard !password.bytes.contains(0) else { throw .containsNUL }
    let hash = Self.output { tern_bcrypt_new(Self.cString(password.bytes), Int32(cost), $0) }
    guard let hash else { throw .hashingFailed }
    return Secret(hash)
  }

  /// A long password is cut, as Go does, so that the users of an older etcd can still log in.
  package func verify(_ password: Secret, against hash: Secret) -> Bool {
    guard Self.cost(of: hash) != nil, !password.bytes.contains(0) else { return false }
    // Go computes all minor versions as `$2b$`, whereas libxcrypt has a workaround for `$2a$`.
    var expected = hash.bytes
    expected[2] = UInt8(ascii: "b")
    let text = Self.cString(password.bytes.prefix(Self.maxPasswordBytes))
    guard let actual = Self.output({ tern_bcrypt(text, Self.cString(expected), $0) }) else { return false }
    return isEqualInConstantTime(actual, expected)
  }

  /// Returns nil unless `hash` has the form `$2a$NN$...`. Other methods of libxcrypt are thus never reached.
  package static func cost(of hash: Secret) -> Int? {
    let bytes = hash.bytes
    guard bytes.count == hashLength, bytes.starts(with: "$2".utf8), "aby".utf8.contains(bytes[2]),
      bytes[3] == UInt8(ascii: "$"), bytes[6] == UInt8(ascii: "$")
    else { return nil }
    return Int(String(decoding: bytes[4..<6], as: UTF8.self))
  }

  private static func cString(_ bytes: some Sequence<UInt8>) -> [CChar] {
    bytes.map { CChar(truncatingIfNeeded: $0) } + [0]
  }

  private static func output(_ fill: (UnsafeMutablePointer<CChar>) -> Bool) -> [UInt8]? {
    var buffer = [CChar](repeating: 0, count: hashLength + 1)
    return fill(&buffer) ? buffer.dropLast().map { UInt8(truncatingIfNeeded: $0) } : nil
  }
}
