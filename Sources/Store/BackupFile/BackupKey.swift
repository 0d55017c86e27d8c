internal import CSodium
internal import Host
internal import PKI
internal import Synchronization

/// A passphrase, and the keys that Argon2id has derived from it. All files that one instance writes have the same
/// salt, so that a series of them costs its writer and its reader one derivation.
package final class BackupKey: Sendable {
  private let passphrase: String
  /// For new files.
  let parameters: BackupHeader.Encryption
  /// Held during a derivation, so that only one needs memory at a time.
  private let derived = Mutex<[(parameters: BackupHeader.Encryption, key: [UInt8])]>([])

  package convenience init(passphrase: String) { self.init(passphrase, cost: .init()) }

  /// Random bytes cannot be guessed, so the cheapest derivation will do.
  package convenience init(secret: [UInt8]) {
    self.init(Hex.encode(secret), cost: .init(passes: 1, memoryKiB: 8))
  }

  init(_ passphrase: String, cost: BackupHeader.Encryption) {
    self.passphrase = passphrase
    parameters = .init(
      passes: cost.passes, memoryKiB: cost.memoryKiB,
      salt: SecureRandom.bytes(BackupHeader.Encryption.saltBytes))
  }

  /// Returns a file in the format of a backup, with the label as its manifest. Neither argument may be empty.
  package func seal(_ content: [UInt8], label: String) throws -> [UInt8] {
    var sealed: [UInt8] = []
    sealed.reserveCapacity(content.count + 4096)
    try BackupWriter.write(manifest: Array(label.utf8), snapshot: MemorySource(content), key: self) {
      sealed += $0
    }
    return sealed
  }

  /// Throws a `BackupProblem`, also if the file has another label.
  package func open(_ sealed: [UInt8], label: String) throws -> [UInt8] {
    var content: [UInt8] = []
    guard
      try BackupReader(MemorySource(sealed), key: self).read({ content += $0 }).manifest == Array(label.utf8)
    else {
      throw BackupProblem.invalid("it was written under another name")
    }
    return content
  }

  func derive(_ parameters: BackupHeader.Encryption) throws(CommandFailure) -> [UInt8] {
    guard sodium_init() >= 0 else { throw CommandFailure("cannot initialize libsodium") }
    let wanted = BackupHeader.Encryption(
      passes: parameters.passes, memoryKiB: parameters.memoryKiB, salt: parameters.salt)
    return try derived.withLock { derived throws(CommandFailure) in
      if let known = derived.last(where: { $0.parameters == wanted }) { return known.key }
      var key = [UInt8](repeating: 0, count: crypto_secretstream_xchacha20poly1305_keybytes())
      let result = crypto_pwhash(
        &key, UInt64(key.count), passphrase, UInt64(passphrase.utf8.count), wanted.salt,
        UInt64(wanted.passes), Int(wanted.memoryKiB) << 10, crypto_pwhash_alg_argon2id13())
      guard result == 0 else {
        throw CommandFailure(
          "cannot derive the key from the passphrase: it needs \(wanted.memoryKiB >> 10) MiB of free memory")
      }
      derived = derived.suffix(15) + [(wanted, key)]
      return key
    }
  }
}
