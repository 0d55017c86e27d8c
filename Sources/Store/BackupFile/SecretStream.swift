internal import CSodium
internal import Host

/// libsodium's secretstream (XChaCha20-Poly1305), with a key that Argon2id derives from a passphrase. Pieces cannot
/// be changed or reordered without notice, and the header, which each piece authenticates, says how many there are.
struct SecretStream {
  private var state = crypto_secretstream_xchacha20poly1305_state()

  /// Starts a new stream, and puts its header, which is a random nonce, into `parameters`.
  init(creating parameters: inout BackupHeader.Encryption, key: BackupKey) throws(CommandFailure) {
    let secret = try key.derive(parameters)
    crypto_secretstream_xchacha20poly1305_init_push(&state, &parameters.streamHeader, secret)
  }

  init(reading parameters: BackupHeader.Encryption, key: BackupKey) throws(CommandFailure) {
    crypto_secretstream_xchacha20poly1305_init_pull(
      &state, parameters.streamHeader, try key.derive(parameters))
  }

  mutating func seal(_ piece: [UInt8], header: [UInt8]) -> [UInt8] {
    let size = piece.count + BackupHeader.Encryption.overhead
    return [UInt8](unsafeUninitializedCapacity: size) { sealed, count in
      let result = crypto_secretstream_xchacha20poly1305_push(
        &state, sealed.baseAddress, nil, piece, UInt64(piece.count), header, UInt64(header.count), 0)
      precondition(result == 0, "libsodium failed to encrypt")
      count = size
    }
  }

  /// Returns nil unless this is the next piece, unchanged and under this key.
  mutating func open(_ sealed: [UInt8], header: [UInt8]) -> [UInt8]? {
    var piece = [UInt8](repeating: 0, count: max(0, sealed.count - BackupHeader.Encryption.overhead))
    let result = crypto_secretstream_xchacha20poly1305_pull(
      &state, &piece, nil, nil, sealed, UInt64(sealed.count), header, UInt64(header.count))
    return result == 0 ? piece : nil
  }
}
