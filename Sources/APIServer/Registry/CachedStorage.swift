package import KubeObject
package import KubeStorage
package import WatchCache

/// A resource's objects in the store, and what this server's cache has of them.
package struct CachedStorage: Storage {
  package let storeIndex: Int
  private let store: any ObjectStore
  private let cache: any ResourceCache

  package init(_ store: any ObjectStore, index: Int = 0, cache: any ResourceCache) {
    self.store = store
    storeIndex = index
    self.cache = cache
  }

  package func get(_ key: String) async throws(APIStatus) -> StoredObject? {
    do throws(StoreFailure) {
      return try await store.get(Array(key.utf8)).object
    } catch {
      throw error.readStatus
    }
  }

  package func cached(_ key: String) async throws(APIStatus) -> StoredObject? {
    do throws(CacheFailure) {
      return try await cache.get(Array(key.utf8), version: .any).object?.stored
    } catch {
      // The caller falls back to the store.
      return nil
    }
  }

  package func isStale(_ key: String) async throws(APIStatus) -> Bool {
    do throws(StoreFailure) { return try await store.isStale(Array(key.utf8)) } catch {
      throw error.readStatus
    }
  }

  package func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) async throws(APIStatus) -> WriteOutcome {
    do throws(StoreFailure) {
      return try await store.create(Array(key.utf8), value: bytes, ttl: ttl)
    } catch {
      throw error.status
    }
  }

  package func update(
    _ key: String, _ bytes: [UInt8], at revision: Int64, ttl: Int64?
  ) async throws(APIStatus) -> WriteOutcome {
    do throws(StoreFailure) {
      return try await store.update(Array(key.utf8), value: bytes, at: revision, ttl: ttl)
    } catch {
      throw error.status
    }
  }

  package func delete(_ key: String, at revision: Int64) async throws(APIStatus) -> WriteOutcome {
    do throws(StoreFailure) {
      return try await store.delete(Array(key.utf8), at: revision)
    } catch {
      throw error.status
    }
  }

  package func commit(_ write: StoreWrite, if condition: WriteCondition) async throws(APIStatus)
    -> WriteOutcome?
  {
    do throws(StoreFailure) {
      return try await store.commit(write, if: condition)
    } catch {
      throw error.status
    }
  }
}

extension StoreFailure {
  /// The status for a failure that had no effect on the store, so that the client may retry.
  package var readStatus: APIStatus {
    guard case .unavailable(let why) = self else { return status }
    return StoreFailure.notWritten(why).status
  }

  package var status: APIStatus {
    switch self {
    case .compacted:
      return .expired("The resourceVersion for the provided list is too old.")
    case .futureRevision:
      return .timeout("Too large resource version", retryAfter: 1)
    case .unavailable(let why):
      var status = APIStatus.internalError("the store did not respond: \(why)")
      status.isUnknownOutcome = true
      return status
    case .notWritten(let why): return .serviceUnavailable("the store did not respond: \(why)", retryAfter: 1)
    case .tooLarge: return .requestEntityTooLarge("etcdserver: request is too large")
    case .refused(let why): return .internalError(why)
    case .cancelled: return .timeout("request was cancelled")
    }
  }
}
