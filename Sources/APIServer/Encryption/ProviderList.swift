internal import KubeStorage

/// The providers of one resource, with one entry for each key. The first writes, and all of them read.
struct ProviderList: Sendable {
  enum Provider: Sendable {
    case identity
    case key(EncryptionKey)
    case kms(KMSSettings)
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

  var hasKeys: Bool { providers.contains { if case .identity = $0 { false } else { true } } }

  /// The first provider, if it is a KMS. It then takes the place of `encrypt`.
  var kmsWriter: KMSSettings? { if case .kms(let settings) = providers[0] { settings } else { nil } }

  /// The KMS provider that wrote a value, if it is in the list. It then takes the place of `decrypt`.
  func kmsReader(of value: [UInt8]) -> KMSSettings? {
    for case .kms(let settings) in providers where value.starts(with: settings.prefix) { return settings }
    return nil
  }

  func encrypt(_ value: [UInt8], key: [UInt8]) -> [UInt8]? {
    switch providers[0] {
    case .identity: value
    case .key(let first): first.encrypt(value, key: key)
    case .kms: nil
    }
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
    if parts[2].elementsEqual("kms".utf8) {
      let (version, name) = (
        String(decoding: parts[3], as: UTF8.self), String(decoding: parts[4], as: UTF8.self)
      )
      return "the KMS \(version) provider '\(name)'"
    }
    return
      "the \(String(decoding: parts[2], as: UTF8.self)) key '\(String(decoding: parts[4], as: UTF8.self))'"
  }
}
