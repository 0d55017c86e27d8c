internal import CSodium
internal import Host

/// libsodium's secretstream (XChaCha20-Poly1305), with a key that Argon2id derives from a passphrase. Pieces cannot
/// be changed or reordered without notice, and the header, which each piece authenticates, says how many there are.
struct SecretStream {
  private var state = crypto_secretstream_xchacha20poly1305_state()

  /// Starts a new stream, and puts its salt and its header into `parameters`.
  init(creating parameters: inout BackupHeader.Encryption, passphrase: String) throws(CommandFailure) {
    try Self.initializeLibrary()
    randombytes_buf(&parameters.salt, BackupHeader.Encryption.saltBytes)
    let key = try Self.key(from: passphrase, parameters)
    crypto_secretstream_xchacha20poly1305_init_push(&state, &parameters.streamHeader, key)
  }

  init(reading parameters: BackupHeader.Encryption, passphrase: String) throws(CommandFailure) {
    try Self.initializeLibrary()
    let key = try Self.key(from: passphrase, parameters)
    crypto_secretstream_xchacha20poly1305_init_pull(&state, parameters.streamHeader, key)
  }

  mutating func seal(_ piece: [UInt8], header: [UInt8]) -> [UInt8] {
    var sealed = [UInt8](repeating: 0, count: piece.count + BackupHeader.Encryption.overhead)
    let result = crypto_secretstream_xchacha20poly1305_push(
      &state, &sealed, nil, piece, UInt64(piece.count), header, UInt64(header.count), 0)
    precondition(result == 0, "libsodium failed to encrypt")
    return sealed
  }

  /// Returns nil unless this is the next piece, unchanged and under this key.
  mutating func open(_ sealed: [UInt8], header: [UInt8]) -> [UInt8]? {
    var piece = [UInt8](repeating: 0, count: max(0, sealed.count - BackupHeader.Encryption.overhead))
    let result = crypto_secretstream_xchacha20poly1305_pull(
      &state, &piece, nil, nil, sealed, UInt64(sealed.count), header, UInt64(header.count))
    return result == 0 ? piece : nil
  }

  private static func initializeLibrary() throws(CommandFailure) {
    guard sodium_init() >= 0 else { throw CommandFailure("cannot initialize libsodium") }
  }

  private static func key(
    from passphrase: String, _ parameters: BackupHeader.Encryption
  ) throws(CommandFailure) -> [UInt8] {
    var key = [UInt8](repeating: 0, count: crypto_secretstream_xchacha20poly1305_keybytes())
    let result = crypto_pwhash(
      &key, UInt64(key.count), passphrase, UInt64(passphrase.utf8.count), parameters.salt,
      UInt64(parameters.passes), Int(parameters.memoryKiB) << 10, crypto_pwhash_alg_argon2id13())
    guard result == 0 else {
      throw CommandFailure(
        "cannot derive the key from the passphrase: it needs \(parameters.memoryKiB >> 10) MiB of free memory"
      )
    }
    return key
  }
}
