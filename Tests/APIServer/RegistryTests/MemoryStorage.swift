import KubeObject
import KubeStorage
import Registry
import Synchronization

/// Storage in memory.
final class MemoryStorage: Storage {
  private struct State {
    var objects: [String: StoredObject] = [:]
    var revision: Int64 = 0
    var losesResponses = false
    var frozenCache: [String: StoredObject]?
  }

  private let state = Mutex(State())
  let storeIndex: Int

  init(storeIndex: Int = 0) { self.storeIndex = storeIndex }

  /// From now on each write takes effect and then fails with an unknown outcome.
  func loseResponses() { state.withLock { $0.losesResponses = true } }

  /// From now on the cache sees no write.
  func freezeCache() { state.withLock { $0.frozenCache = $0.objects } }

  func get(_ key: String) -> StoredObject? { state.withLock { $0.objects[key] } }
  func cached(_ key: String) -> StoredObject? { state.withLock { ($0.frozenCache ?? $0.objects)[key] } }

  func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) throws(APIStatus) -> WriteOutcome {
    try write(key, bytes, at: nil)
  }

  func update(_ key: String, _ bytes: [UInt8], at revision: Int64, ttl: Int64?) throws(APIStatus)
    -> WriteOutcome
  {
    try write(key, bytes, at: revision)
  }

  func delete(_ key: String, at revision: Int64) throws(APIStatus) -> WriteOutcome {
    try write(key, nil, at: revision)
  }

  func commit(_ change: StoreWrite, if condition: WriteCondition) throws(APIStatus) -> WriteOutcome? {
    let compared = get(String(decoding: condition.key, as: UTF8.self))
    guard compared?.modRevision == condition.modRevision else { return nil }
    let expected: Int64? = change.modRevision == 0 ? nil : change.modRevision
    return try write(String(decoding: change.key, as: UTF8.self), change.value, at: expected)
  }

  private func write(_ key: String, _ bytes: [UInt8]?, at expected: Int64?) throws(APIStatus) -> WriteOutcome
  {
    let (outcome, isLost) = state.withLock { state -> (WriteOutcome, Bool) in
      let current = state.objects[key]
      guard current?.modRevision == expected else { return (.conflict(current: current), false) }
      state.revision += 1
      let revision = state.revision
      state.objects[key] = bytes.map {
        StoredObject(
          key: Array(key.utf8), value: $0, modRevision: revision,
          createRevision: current?.createRevision ?? revision)
      }
      return (.done(revision: revision), state.losesResponses)
    }
    guard isLost else { return outcome }
    var status = APIStatus.internalError("the store did not respond")
    status.isUnknownOutcome = true
    throw status
  }
}
