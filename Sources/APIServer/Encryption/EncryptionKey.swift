internal import CCiphers
internal import KubeStorage

/// A named key of one provider. Its values are `k8s:enc:PROVIDER:v1:NAME:`, a nonce and the ciphertext, as
/// kube-apiserver writes them.
struct EncryptionKey: Sendable {
  enum Cipher: String, CaseIterable, Sendable {
    case aescbc
    case aesgcm
    case secretbox

    var keyLengths: [Int] { self == .secretbox ? [32] : [16, 24, 32] }
  }

  let prefix: [UInt8]
  private let cipher: Cipher
  private let secret: [UInt8]

  init(_ cipher: Cipher, name: String, secret: [UInt8]) {
    let prefix = UndecryptableValue.encryptedPrefix + "\(cipher.rawValue):v1:\(name):".utf8
    self.init(cipher, prefix: prefix, secret: secret)
  }

  init(_ cipher: Cipher, prefix: [UInt8], secret: [UInt8]) {
    precondition(cipher.keyLengths.contains(secret.count), "the caller checks the length")
    self.prefix = prefix
    self.cipher = cipher
    self.secret = secret
  }

  /// - key: the value's key in the store. AES-GCM authenticates it, so that values cannot be swapped.
  func encrypt(_ value: [UInt8], key: [UInt8]) -> [UInt8]? {
    run(tern_cipher_seal, on: value[...], key: key, after: prefix)
  }

  /// Returns nil if the value is corrupt, or was not encrypted with this key.
  func decrypt(_ value: [UInt8], key: [UInt8]) -> [UInt8]? {
    guard value.starts(with: prefix),
      let plain = run(tern_cipher_open, on: value[prefix.count...], key: key, after: [])
    else { return nil }
    // CBC has no tag, and a wrong key yields valid padding once in 256 times.
    let isObject = plain.starts(with: "k8s\0".utf8) || plain.starts(with: "{\"".utf8)
    return cipher != .aescbc || isObject ? plain : nil
  }

  private typealias Operation = (tern_cipher, UnsafePointer<UInt8>?, Int, UnsafeMutablePointer<UInt8>?) -> Int

  private func run(_ operation: Operation, on input: ArraySlice<UInt8>, key: [UInt8], after head: [UInt8])
    -> [UInt8]?
  {
    let kind =
      switch cipher {
      case .aescbc: TERN_AES_CBC
      case .aesgcm: TERN_AES_GCM
      case .secretbox: TERN_SECRETBOX
      }
    var output = head + repeatElement(0, count: input.count + Int(TERN_CIPHER_OVERHEAD))
    let length = secret.withUnsafeBufferPointer { secret in
      key.withUnsafeBufferPointer { key in
        let cipher = tern_cipher(
          kind: kind, key: secret.baseAddress, key_length: secret.count, context: key.baseAddress,
          context_length: key.count)
        return input.withUnsafeBufferPointer { input in
          output.withUnsafeMutableBufferPointer { output in
            operation(cipher, input.baseAddress, input.count, output.baseAddress?.advanced(by: head.count))
          }
        }
      }
    }
    guard length >= 0 else { return nil }
    output.removeLast(output.count - head.count - length)
    return output
  }
}
