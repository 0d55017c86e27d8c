package import KubeStorage
internal import Sharding
internal import Synchronization

/// Encrypts values on their way to a store, and decrypts them on their way back. Caches above it hold plaintext.
///
/// A value that cannot be decrypted fails its page, and expires its watch. Were it listed as an empty object,
/// a server that lacks a key would tell kubelets that their pods are gone. A read of its key alone returns an
/// `UndecryptableValue`, so that the object can still be deleted. That is never so when a KMS plugin fails,
/// because the value may be sound: then the read itself fails.
package final class EncryptedStore: ObjectStore {
  /// The providers of one resource, and the running ones of the same configuration.
  private struct Providers {
    var list = ProviderList.identity
    var running: [KMSProvider] = []

    subscript(settings: KMSSettings) -> KMSProvider {
      guard let provider = running.first(where: { $0.settings.name == settings.name }) else {
        preconditionFailure("a configuration comes with all of its KMS providers")
      }
      return provider
    }
  }

  private let base: any ObjectStore
  private let layout: KeyLayout
  private let configuration = Published((rules: EncryptionConfiguration(), kms: [KMSProvider]()))
  /// Spares a server that encrypts nothing the parsing of each key.
  private let isConfigured = Atomic(false)

  /// - prefix: what all keys begin with, without a slash at its end.
  package init(_ base: any ObjectStore, prefix: String) {
    self.base = base
    layout = KeyLayout(prefix: prefix)
  }

  func configure(_ new: EncryptionConfiguration, kms: [KMSProvider]) {
    configuration.update { $0 = (new, kms) }
    isConfigured.store(!new.isEmpty, ordering: .releasing)
  }

  private func providers(of key: [UInt8]) -> Providers {
    guard isConfigured.load(ordering: .acquiring), let resource = layout.resource(of: key) else {
      return Providers()
    }
    return configuration.read { Providers(list: $0.rules.providers(of: resource), running: $0.kms) }
  }

  /// Whether a plugin of the resource under `prefix` is decrypting a seed, which may hold up that resource's pages
  /// and watches. `prefix` ends in "/".
  package func awaitsPlugin(prefix: [UInt8]) -> Bool {
    // Only the key of an object names a resource.
    let providers = providers(of: prefix + [UInt8(ascii: "_")])
    return providers.list.providers.contains {
      if case .kms(let settings) = $0 { providers[settings].isDecryptingSeed } else { false }
    }
  }

  // MARK: Reading

  package func get(_ key: [UInt8]) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    let (object, revision) = try await base.get(key)
    guard let object else { return (nil, revision) }
    return (try await decryptedOrMarked(object), revision)
  }

  package func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage {
    var page = try await base.page(prefix: prefix, from: startKey, limit: limit, revision: revision)
    for index in page.objects.indices { try await decrypt(&page.objects[index]) }
    return page
  }

  package func watch(prefix: [UInt8], after revision: Int64) async throws(StoreFailure) -> any StoreWatch {
    DecryptingWatch(base: try await base.watch(prefix: prefix, after: revision), store: self)
  }

  package func currentRevision() async throws(StoreFailure) -> Int64 { try await base.currentRevision() }

  package func isStale(_ key: [UInt8]) async throws(StoreFailure) -> Bool {
    guard providers(of: key).list.hasKeys, let object = try await base.get(key).object else { return false }
    // What the cache could read, and the present keys cannot, is saved by a rewrite too.
    guard case .value(_, let isStale) = try await decryption(of: object) else { return true }
    return isStale
  }

  private nonisolated(nonsending) func decryption(of object: StoredObject) async throws(StoreFailure)
    -> ProviderList.Decryption
  {
    let providers = providers(of: object.key)
    guard let kms = providers.list.kmsReader(of: object.value) else {
      return providers.list.decrypt(object.value, key: object.key)
    }
    do {
      let result = try await providers[kms].decrypt(object.value, key: object.key)
      guard case .value(let plain, _) = result, providers.list.kmsWriter != kms else { return result }
      return .value(plain, isStale: true)
    } catch {
      throw Self.refusal(to: "read", object.key, error.description)
    }
  }

  fileprivate nonisolated(nonsending) func decrypt(_ object: inout StoredObject) async throws(StoreFailure) {
    switch try await decryption(of: object) {
    case .value(let plain, _): object.value = plain
    case .failure(let reason): throw Self.refusal(to: "read", object.key, reason)
    }
  }

  private func decryptedOrMarked(_ object: StoredObject) async throws(StoreFailure) -> StoredObject {
    var object = object
    switch try await decryption(of: object) {
    case .value(let plain, _): object.value = plain
    case .failure(let reason): object.value = UndecryptableValue.marker(reason)
    }
    return object
  }

  private static func refusal(to verb: String, _ key: [UInt8], _ reason: String) -> StoreFailure {
    .refused("unable to \(verb) \"\(String(decoding: key, as: UTF8.self))\": \(reason)")
  }

  // MARK: Writing

  package func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) async throws(StoreFailure) -> WriteOutcome
  {
    try await decrypted(base.create(key, value: encrypted(value, key), ttl: ttl))
  }

  package func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    try await decrypted(base.update(key, value: encrypted(value, key), at: modRevision, ttl: ttl))
  }

  package func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome {
    try await decrypted(base.delete(key, at: modRevision))
  }

  package func commit(
    _ write: StoreWrite, if condition: WriteCondition
  ) async throws(StoreFailure) -> WriteOutcome? {
    var stored = write
    if let value = write.value { stored.value = try await encrypted(value, write.key) }
    guard let outcome = try await base.commit(stored, if: condition) else { return nil }
    return try await decrypted(outcome)
  }

  private nonisolated(nonsending) func encrypted(_ value: [UInt8], _ key: [UInt8]) async throws(StoreFailure)
    -> [UInt8]
  {
    let providers = providers(of: key)
    if let kms = providers.list.kmsWriter {
      do { return try await providers[kms].encrypt(value, key: key) } catch {
        throw Self.refusal(to: "encrypt", key, error.description)
      }
    }
    guard let encrypted = providers.list.encrypt(value, key: key) else {
      throw Self.refusal(to: "encrypt", key, "the cipher failed")
    }
    return encrypted
  }

  private nonisolated(nonsending) func decrypted(_ outcome: WriteOutcome) async throws(StoreFailure)
    -> WriteOutcome
  {
    guard case .conflict(let current?) = outcome else { return outcome }
    return .conflict(current: try await decryptedOrMarked(current))
  }
}

private struct DecryptingWatch: StoreWatch {
  let base: any StoreWatch
  let store: EncryptedStore

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    switch try await base.next() {
    case .changes(let changes, let revision): .changes(try await decrypted(changes), revision: revision)
    case .progress(let revision): .progress(revision: revision)
    }
  }

  private func decrypted(_ changes: consuming [StoredChange]) async throws(StoreFailure) -> [StoredChange] {
    // A deletion usually has no value.
    for index in changes.indices where changes[index].kind == .put || !changes[index].object.value.isEmpty {
      do {
        try await store.decrypt(&changes[index].object)
      } catch {
        // The change stays unreadable after its object is deleted or rewritten, so the watcher has to list again.
        // That list also tells the cache of a plugin's outage, so that it stops serving what it had.
        throw .compacted(oldest: changes[index].object.modRevision)
      }
    }
    return changes
  }

  func requestProgress() async { await base.requestProgress() }
  func cancel() { base.cancel() }
}
