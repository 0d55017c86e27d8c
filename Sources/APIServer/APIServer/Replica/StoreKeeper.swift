internal import KubeObject
internal import KubeStorage
internal import WatchCache

/// A resource's objects in the store, and what this replica's cache has of them.
struct StoreKeeper: ObjectKeeper {
  let store: any ObjectStore
  let cache: any ResourceCache

  func current(_ key: String) async throws(APIStatus) -> KeptObject? {
    do throws(StoreFailure) {
      return try await store.get(Array(key.utf8)).object.map(KeptObject.init)
    } catch {
      throw error.readStatus
    }
  }

  func guess(_ key: String) async throws(APIStatus) -> KeptObject? {
    do throws(CacheFailure) {
      return try await cache.get(Array(key.utf8), version: .any).object.map(KeptObject.init)
    } catch {
      // A guess may always be left out.
      return nil
    }
  }

  func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) async throws(APIStatus) -> KeepOutcome {
    try await write(isCreation: true) { () throws(StoreFailure) in
      try await store.create(Array(key.utf8), value: bytes, ttl: ttl)
    }
  }

  func replace(
    _ key: String, _ bytes: [UInt8], over revision: Int64, ttl: Int64?
  ) async throws(APIStatus) -> KeepOutcome {
    try await write { () throws(StoreFailure) in
      try await store.update(Array(key.utf8), value: bytes, at: revision, ttl: ttl)
    }
  }

  func remove(_ key: String, at revision: Int64) async throws(APIStatus) -> KeepOutcome {
    try await write { () throws(StoreFailure) in try await store.delete(Array(key.utf8), at: revision) }
  }

  private func write(
    isCreation: Bool = false, _ body: () async throws(StoreFailure) -> WriteOutcome
  ) async throws(APIStatus) -> KeepOutcome {
    do throws(StoreFailure) {
      switch try await body() {
      case .done(let revision): return .done(revision: revision)
      case .conflict(let current): return .raced(current.map(KeptObject.init))
      }
    } catch {
      throw error.status
    }
  }
}

extension KeptObject {
  init(_ object: StoredObject) { self.init(bytes: object.value, revision: object.modRevision) }
}

extension StoreFailure {
  /// Of a read, or of a write that came no further: whatever was asked for, it can be asked for again.
  var readStatus: APIStatus {
    guard case .unavailable(let why) = self else { return status }
    return .serviceUnavailable("the store did not answer: \(why)", retryAfter: 1)
  }

  var status: APIStatus {
    switch self {
    case .compacted:
      return .expired("The resourceVersion for the provided list is too old.")
    case .futureRevision:
      return .timeout("Too large resource version", retryAfter: 1)
    case .unavailable(let why):
      var status = APIStatus.internalError("the store did not answer: \(why)")
      status.isUnknownOutcome = true
      return status
    case .tooLarge: return .requestEntityTooLarge("etcdserver: request is too large")
    case .refused(let why): return .internalError(why)
    case .cancelled: return .timeout("request was cancelled")
    }
  }
}
