package import KubeStorage
internal import Synchronization

/// Encrypts values on their way to a store, and decrypts them on their way back. Caches above it hold plaintext.
///
/// A value that cannot be decrypted fails its page, and expires its watch. Were it listed as an empty object,
/// a server that lacks a key would tell kubelets that their pods are gone. A read of its key alone returns an
/// `UndecryptableValue`, so that the object can still be deleted.
package final class EncryptedStore: ObjectStore {
  private let base: any ObjectStore
  private let layout: KeyLayout
  private let configuration = Mutex(EncryptionConfiguration())
  /// Keeps the lock off the path of a server that encrypts nothing.
  private let isConfigured = Atomic(false)

  /// - prefix: what all keys begin with, without a slash at its end.
  package init(_ base: any ObjectStore, prefix: String) {
    self.base = base
    layout = KeyLayout(prefix: prefix)
  }

  package func configure(_ new: EncryptionConfiguration) {
    configuration.withLock { $0 = new }
    isConfigured.store(!new.isEmpty, ordering: .releasing)
  }

  private func providers(of key: [UInt8]) -> ProviderList {
    guard isConfigured.load(ordering: .acquiring), let resource = layout.resource(of: key) else {
      return .identity
    }
    return configuration.withLock { $0.providers(of: resource) }
  }

  // MARK: Reading

  package func get(_ key: [UInt8]) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    let (object, revision) = try await base.get(key)
    return (object.map(decryptedOrMarked), revision)
  }

  package func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage {
    var page = try await base.page(prefix: prefix, from: startKey, limit: limit, revision: revision)
    for index in page.objects.indices { try decrypt(&page.objects[index]) }
    return page
  }

  package func watch(prefix: [UInt8], after revision: Int64) async throws(StoreFailure) -> any StoreWatch {
    DecryptingWatch(base: try await base.watch(prefix: prefix, after: revision), store: self)
  }

  package func currentRevision() async throws(StoreFailure) -> Int64 { try await base.currentRevision() }

  package func isStale(_ key: [UInt8]) async throws(StoreFailure) -> Bool {
    let list = providers(of: key)
    guard list.hasKeys, let object = try await base.get(key).object else { return false }
    // What the cache could read, and the present keys cannot, is saved by a rewrite too.
    guard case .value(_, let isStale) = list.decrypt(object.value, key: key) else { return true }
    return isStale
  }

  fileprivate func decrypt(_ object: inout StoredObject) throws(StoreFailure) {
    switch providers(of: object.key).decrypt(object.value, key: object.key) {
    case .value(let plain, _): object.value = plain
    case .failure(let reason):
      throw .refused("unable to read \"\(String(decoding: object.key, as: UTF8.self))\": \(reason)")
    }
  }

  private func decryptedOrMarked(_ object: StoredObject) -> StoredObject {
    var object = object
    switch providers(of: object.key).decrypt(object.value, key: object.key) {
    case .value(let plain, _): object.value = plain
    case .failure(let reason): object.value = UndecryptableValue.marker(reason)
    }
    return object
  }

  // MARK: Writing

  package func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) async throws(StoreFailure) -> WriteOutcome
  {
    decrypted(try await base.create(key, value: try encrypted(value, key), ttl: ttl))
  }

  package func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    decrypted(try await base.update(key, value: try encrypted(value, key), at: modRevision, ttl: ttl))
  }

  package func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome {
    decrypted(try await base.delete(key, at: modRevision))
  }

  package func commit(
    _ write: StoreWrite, if condition: WriteCondition
  ) async throws(StoreFailure) -> WriteOutcome? {
    var stored = write
    if let value = write.value { stored.value = try encrypted(value, write.key) }
    guard let outcome = try await base.commit(stored, if: condition) else { return nil }
    return decrypted(outcome)
  }

  private func encrypted(_ value: [UInt8], _ key: [UInt8]) throws(StoreFailure) -> [UInt8] {
    guard let encrypted = providers(of: key).encrypt(value, key: key) else {
      throw .refused("unable to encrypt \"\(String(decoding: key, as: UTF8.self))\"")
    }
    return encrypted
  }

  private func decrypted(_ outcome: WriteOutcome) -> WriteOutcome {
    guard case .conflict(let current?) = outcome else { return outcome }
    return .conflict(current: decryptedOrMarked(current))
  }
}

private struct DecryptingWatch: StoreWatch {
  let base: any StoreWatch
  let store: EncryptedStore

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    switch try await base.next() {
    case .changes(let changes, let revision): .changes(try decrypted(changes), revision: revision)
    case .progress(let revision): .progress(revision: revision)
    }
  }

  private func decrypted(_ changes: consuming [StoredChange]) throws(StoreFailure) -> [StoredChange] {
    // A deletion usually has no value.
    for index in changes.indices where changes[index].kind == .put || !changes[index].object.value.isEmpty {
      do {
        try store.decrypt(&changes[index].object)
      } catch {
        // The change stays unreadable after its object is deleted or rewritten, so the watcher has to list again.
        throw .compacted(oldest: changes[index].object.modRevision)
      }
    }
    return changes
  }

  func requestProgress() async { await base.requestProgress() }
  func cancel() { base.cancel() }
}
