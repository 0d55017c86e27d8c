internal import KubeObject
internal import KubeStorage
internal import Registry
internal import WatchCache

/// Connects a registry with its store and its cache, as `CachedStorage` does in the module `APIServer`.
struct ReplicaStorage: Storage {
  let store: any ObjectStore
  let cache: StoreCache

  func get(_ key: String) async throws(APIStatus) -> StoredObject? {
    guard let found = try? await store.get(Array(key.utf8)) else {
      throw .serviceUnavailable("the store did not respond", retryAfter: 1)
    }
    return found.object
  }

  func cached(_ key: String) async -> StoredObject? {
    try? await cache.get(Array(key.utf8), version: .any).object?.stored
  }

  func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) async throws(APIStatus) -> WriteOutcome {
    try await write { try await store.create(Array(key.utf8), value: bytes, ttl: ttl) }
  }

  func update(
    _ key: String, _ bytes: [UInt8], at revision: Int64, ttl: Int64?
  ) async throws(APIStatus) -> WriteOutcome {
    try await write { try await store.update(Array(key.utf8), value: bytes, at: revision, ttl: ttl) }
  }

  func delete(_ key: String, at revision: Int64) async throws(APIStatus) -> WriteOutcome {
    try await write { try await store.delete(Array(key.utf8), at: revision) }
  }

  func commit(_ change: StoreWrite, if condition: WriteCondition) async throws(APIStatus) -> WriteOutcome? {
    try await write { try await store.commit(change, if: condition) }
  }

  private func write<Outcome>(_ body: () async throws -> Outcome) async throws(APIStatus) -> Outcome {
    do {
      return try await body()
    } catch {
      var status = APIStatus.internalError("the store did not respond: \(error)")
      status.isUnknownOutcome = true
      throw status
    }
  }
}
