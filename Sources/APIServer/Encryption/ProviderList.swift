internal import KubeStorage

/// The providers of one resource, with one entry for each key. The first writes, and all of them read.
struct ProviderList: Sendable {
  enum Provider: Sendable {
    case identity
    case key(EncryptionKey)
  }

  enum Decryption: Equatable {
    /// A value is stale if another than the first provider wrote it.
    case value([UInt8], isStale: Bool)
    case failure(String)
  }

  /// The providers of a resource that is not configured.
  static let identity = ProviderList([.identity])

  let providers: [Provider]

  init(_ providers: [Provider]) {
    precondition(!providers.isEmpty, "the configuration requires a provider")
    self.providers = providers
  }

  var hasKeys: Bool { providers.contains { if case .key = $0 { true } else { false } } }

  func encrypt(_ value: [UInt8], key: [UInt8]) -> [UInt8]? {
    guard case .key(let first) = providers[0] else { return value }
    return first.encrypt(value, key: key)
  }

  func decrypt(_ value: [UInt8], key: [UInt8]) -> Decryption {
    let isEncrypted = value.starts(with: UndecryptableValue.encryptedPrefix)
    var hasTriedKey = false
    for (index, provider) in providers.enumerated() {
      switch provider {
      case .identity where !isEncrypted: return .value(value, isStale: index > 0)
      case .key(let candidate) where value.starts(with: candidate.prefix):
        if let plain = candidate.decrypt(value, key: key) { return .value(plain, isStale: index > 0) }
        // Another key may have the same name.
        hasTriedKey = true
      default: break
      }
    }
    guard isEncrypted else {
      return .failure("it is not encrypted; add the provider identity to --encryption-provider-config")
    }
    guard hasTriedKey else {
      return .failure("it is encrypted with \(Self.keyName(value)), which --encryption-provider-config lacks")
    }
    return .failure(
      "\(Self.keyName(value)) does not decrypt it: the key's secret is wrong, or the value is corrupt")
  }

  /// The prefix of an encrypted value, as far as it is printable.
  private static func keyName(_ value: [UInt8]) -> String {
    let parts = value.prefix(128).prefix { (0x20..<0x7F).contains($0) }.split(separator: UInt8(ascii: ":"))
    guard parts.count >= 5 else { return "an unknown key" }
    return
      "the \(String(decoding: parts[2], as: UTF8.self)) key '\(String(decoding: parts[4], as: UTF8.self))'"
  }
}
