internal import KubeSchema

/// Reads and writes stored values as an API server would, but without a store, and without calling a KMS plugin.
package struct OfflineCipher: Sendable {
  package enum Decryption: Sendable {
    case value([UInt8])
    /// The configuration has the KMS provider that wrote the value.
    case needsPlugin
    case failure(String)
  }

  private let configuration: EncryptionConfiguration
  private let layout: KeyLayout

  /// - prefix: what all keys begin with, without a slash at its end.
  package init(_ configuration: EncryptionConfiguration, prefix: String) {
    self.configuration = configuration
    layout = KeyLayout(prefix: prefix)
  }

  /// Such as `secrets` or `deployments.apps`. Nil for a key that holds no API object.
  package func resource(of key: [UInt8]) -> String? { layout.resource(of: key)?.description }

  package func decrypt(_ value: [UInt8], key: [UInt8]) -> Decryption {
    let providers = providers(of: key)
    guard providers.kmsReader(of: value) == nil else { return .needsPlugin }
    switch providers.decrypt(value, key: key) {
    case .value(let plain, _): return .value(plain)
    case .failure(let cause): return .failure(cause)
    }
  }

  /// Uses the first provider that needs no plugin. Returns nil if there is none.
  package func encrypt(_ value: [UInt8], key: [UInt8]) -> [UInt8]? {
    providers(of: key).providers.lazy.compactMap { ProviderList([$0]).encrypt(value, key: key) }.first
  }

  private func providers(of key: [UInt8]) -> ProviderList {
    layout.resource(of: key).map(configuration.providers) ?? .identity
  }
}
