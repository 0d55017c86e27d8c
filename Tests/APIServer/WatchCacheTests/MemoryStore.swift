import KubeStorage
import Synchronization

@testable import WatchCache

/// A store in memory that keeps every version, as etcd does. Its watches can be broken, held up and outrun.
final class MemoryStore: ObjectStore {
  enum Call { case get, page, watch, revision }

  struct Content: Sendable {
    var revision: Int64 = 1
    var compacted: Int64 = 0
    var log: [StoredChange] = []
    var watches: [MemoryWatch] = []
    /// Watches report nothing, not even progress.
    var isHeldUp = false
    var current: [[UInt8]: StoredObject] = [:]
    var calls: [String] = []
    var failures: [Call: StoreFailure] = [:]
    var paused: [Call: [CheckedContinuation<Void, Never>]] = [:]

    func objects(_ prefix: [UInt8], at revision: Int64) -> [StoredObject] {
      var objects: [[UInt8]: StoredObject] = [:]
      for change in log
      where change.object.modRevision <= revision && ByteOrder.begins(change.object.key, with: prefix) {
        objects[change.object.key] = change.kind == .put ? change.object : nil
      }
      return objects.values.sorted { ByteOrder.compare($0.key, $1.key) < 0 }
    }
  }

  let content = Mutex(Content())

  var revision: Int64 { content.withLock { $0.revision } }

  /// Writes, or deletes for nil; returns the revision.
  @discardableResult
  func put(_ key: String, _ value: String?) -> Int64 { put([key], value) }

  /// Writes all keys in one revision.
  @discardableResult
  func put(_ keys: [String], _ value: String?) -> Int64 {
    let (revision, watches) = content.withLock { content -> (Int64, [MemoryWatch]) in
      let revision = content.revision + 1
      for key in keys.map({ Array($0.utf8) }) where value != nil || content.current[key] != nil {
        let object = StoredObject(
          key: key, value: Array((value ?? "").utf8), modRevision: revision,
          createRevision: value == nil ? 0 : content.current[key]?.createRevision ?? revision)
        content.log.append(StoredChange(kind: value == nil ? .delete : .put, object: object))
        content.current[key] = value == nil ? nil : object
        content.revision = revision
      }
      return (content.revision, content.watches)
    }
    for watch in watches { watch.wake() }
    return revision
  }

  var openWatches: Int { content.withLock { $0.watches.count } }

  /// Returns the calls since the last time, such as "page /things/ 500@7" for a limit of 500 at revision 7.
  @discardableResult
  func takeCalls() -> [String] { content.withLock { exchange(&$0.calls, with: []) } }

  func fail(_ call: Call, with failure: StoreFailure?) { content.withLock { $0.failures[call] = failure } }

  func pause(_ call: Call) { content.withLock { $0.paused[call] = [] } }

  func resume(_ call: Call) {
    for caller in content.withLock({ $0.paused.removeValue(forKey: call) }) ?? [] { caller.resume() }
  }

  private func begin(_ call: Call, _ details: String = "") async throws(StoreFailure) {
    await withCheckedContinuation { (caller: CheckedContinuation<Void, Never>) in
      content.withLock { content in
        content.calls.append("\(call)\(details)")
        if content.paused[call]?.append(caller) == nil { caller.resume() }
      }
    }
    if let failure = content.withLock({ $0.failures[call] }) { throw failure }
  }

  /// Forgets what was before `revision`.
  func compact(_ revision: Int64) { content.withLock { $0.compacted = revision } }

  func breakWatches(_ failure: StoreFailure = .unavailable("broken")) {
    for watch in content.withLock({ $0.watches }) { watch.end(failure) }
  }

  func holdUp(_ isHeldUp: Bool) {
    let watches = content.withLock { content in
      content.isHeldUp = isHeldUp
      return content.watches
    }
    for watch in watches { watch.wake() }
  }

  /// As a backup would.
  func setBack(to revision: Int64) {
    content.withLock { content in
      content.log.removeAll { $0.object.modRevision > revision }
      content.revision = revision
      content.current = Dictionary(
        uniqueKeysWithValues: content.objects([], at: revision).map { ($0.key, $0) })
    }
  }

  func get(_ key: [UInt8]) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    try await begin(.get)
    return content.withLock { ($0.current[key], $0.revision) }
  }

  func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage {
    try await begin(.page, " \(String(decoding: prefix, as: UTF8.self)) \(limit)@\(revision)")
    return try content.withLock { content throws(StoreFailure) in
      let revision = revision == 0 ? content.revision : revision
      if revision > content.revision { throw .futureRevision }
      if revision < content.compacted { throw .compacted(oldest: content.compacted) }
      var objects = content.objects(prefix, at: revision)
      if let startKey { objects.removeAll { ByteOrder.compare($0.key, startKey) < 0 } }
      let count = limit == 0 ? objects.count : min(limit, objects.count)
      return StoredPage(
        objects: Array(objects[..<count]), revision: revision,
        nextKey: count < objects.count ? objects[count].key : nil, remaining: Int64(objects.count - count))
    }
  }

  func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) async throws(StoreFailure) -> WriteOutcome {
    throw .refused("not in this store")
  }

  func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    throw .refused("not in this store")
  }

  func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome {
    throw .refused("not in this store")
  }

  func commit(_ write: StoreWrite, if condition: WriteCondition) async throws(StoreFailure) -> WriteOutcome? {
    throw .refused("not in this store")
  }

  func watch(prefix: [UInt8], after revision: Int64) async throws(StoreFailure) -> any StoreWatch {
    try await begin(.watch, " \(String(decoding: prefix, as: UTF8.self)) @\(revision)")
    let watch = MemoryWatch(self, prefix, after: revision)
    content.withLock { $0.watches.append(watch) }
    return watch
  }

  func currentRevision() async throws(StoreFailure) -> Int64 {
    try await begin(.revision)
    return revision
  }
}

final class MemoryWatch: StoreWatch {
  private struct State {
    var revision: Int64
    var isAsked = false
    var failure: StoreFailure?
    var waiting: CheckedContinuation<Void, Never>?
    var hasNews = false
  }

  private let store: MemoryStore
  private let prefix: [UInt8]
  private let state: Mutex<State>

  init(_ store: MemoryStore, _ prefix: [UInt8], after revision: Int64) {
    self.store = store
    self.prefix = prefix
    state = Mutex(State(revision: revision))
  }

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    while true {
      state.withLock { $0.hasNews = false }
      if let event = try read() { return event }
      await withCheckedContinuation { continuation in
        let isNow = state.withLock { state in
          if state.hasNews { return true }
          state.waiting = continuation
          return false
        }
        if isNow { continuation.resume() }
      }
    }
  }

  /// One to three revisions at a time.
  private func read() throws(StoreFailure) -> StoreWatchEvent? {
    let (revision, failure, isAsked) = state.withLock { ($0.revision, $0.failure, $0.isAsked) }
    if let failure { throw failure }
    let event = try store.content.withLock { content throws(StoreFailure) -> StoreWatchEvent? in
      if content.isHeldUp { return nil }
      if revision + 1 < content.compacted { throw .compacted(oldest: content.compacted) }
      var low = 0
      var high = content.log.count
      while low < high {
        let middle = (low + high) / 2
        if content.log[middle].object.modRevision > revision { high = middle } else { low = middle + 1 }
      }
      let rest = content.log[low...].lazy.filter { ByteOrder.begins($0.object.key, with: self.prefix) }
      if let first = rest.first?.object.modRevision {
        let changes = Array(rest.prefix { $0.object.modRevision <= first + Int64(low % 5 / 2) })
        return .changes(changes, revision: changes.last?.object.modRevision ?? first)
      }
      return isAsked ? .progress(revision: content.revision) : nil
    }
    state.withLock { state in
      switch event {
      case .changes(_, let revision): state.revision = revision
      case .progress(let revision):
        state.revision = max(revision, state.revision)
        state.isAsked = false
      case nil: break
      }
    }
    return event
  }

  func wake() {
    state.withLock { state in
      state.hasNews = true
      return state.waiting.take()
    }?.resume()
  }

  func end(_ failure: StoreFailure) {
    state.withLock { $0.failure = $0.failure ?? failure }
    wake()
  }

  func requestProgress() async {
    store.content.withLock { $0.calls.append("progress") }
    state.withLock { $0.isAsked = true }
    wake()
  }

  func cancel() {
    end(.cancelled)
    store.content.withLock { $0.watches.removeAll { $0 === self } }
  }
}
