internal import KubeStorage

/// A store with revisions, history and compaction, in which every operation is atomic.
final class StoreModel: @unchecked Sendable {
  private(set) var revision: Int64 = 1
  /// Nothing can be read from before this revision.
  private(set) var compacted: Int64 = 0
  /// Every change, whatever was compacted.
  private(set) var log: [StoredChange] = []
  private var versions: [[UInt8]: [StoredChange]] = [:]
  /// The mod revision of the epoch key, and the history of the receipt key.
  private var epoch: Int64 = 0
  private var receipts: [WriteID: Int64] = [:]
  private var keys: [[UInt8]] = []
  private var waiters: [CheckedContinuation<Void, Never>] = []

  func object(_ key: [UInt8], at revision: Int64 = .max) -> StoredObject? {
    let change = versions[key]?.last { $0.object.modRevision <= revision }
    return change?.kind == .put ? change?.object : nil
  }

  func page(
    prefix: [UInt8], from start: [UInt8]?, limit: Int, revision: Int64
  ) throws(StoreFailure) -> StoredPage {
    let wanted = revision == 0 ? self.revision : revision
    guard wanted >= compacted else { throw .compacted(oldest: 0) }
    guard wanted <= self.revision else { throw .futureRevision }
    let all = keys.filter { $0.starts(with: prefix) && !$0.lexicographicallyPrecedes(start ?? []) }
      .compactMap { object($0, at: wanted) }
    let count = limit > 0 ? min(limit, all.count) : all.count
    return StoredPage(
      objects: Array(all[..<count]), revision: wanted,
      nextKey: count < all.count ? all[count - 1].key + [0] : nil, remaining: Int64(all.count - count))
  }

  func apply(_ transaction: WriteTransaction) -> TransactionResult {
    precondition(transaction.condition == nil, "the clients of this simulation have no fences")
    let write = transaction.write
    let old = object(write.key)
    guard write.appliesTo(old), (transaction.epoch?.modRevision ?? epoch) == epoch else {
      return .rejected(current: old, epoch: epoch)
    }
    revision += 1
    if let id = transaction.id { receipts[id] = revision }
    let new = StoredObject(
      key: write.key, value: write.value ?? [], modRevision: revision,
      createRevision: write.value == nil ? 0 : old?.createRevision ?? revision)
    let change = StoredChange(kind: write.value == nil ? .delete : .put, object: new)
    if versions[write.key] == nil { keys = (keys + [write.key]).sorted { $0.lexicographicallyPrecedes($1) } }
    versions[write.key, default: []].append(change)
    log.append(change)
    wakeWatches()
    return .applied(revision: revision)
  }

  func beginEpoch() {
    revision += 1
    epoch = revision
  }

  func receipt(_ id: WriteID, since: Int64) throws(StoreFailure) -> Int64? {
    guard since >= compacted else { throw .compacted(oldest: compacted) }
    return receipts[id].flatMap { $0 > since ? $0 : nil }
  }

  /// Stands for a write of another resource, of which the caches hear only when they ask.
  func skipRevision() { revision += 1 }

  func compact(to revision: Int64) { compacted = max(compacted, revision) }

  func changes(after revision: Int64) -> ArraySlice<StoredChange> {
    log[(log.lastIndex { $0.object.modRevision <= revision }.map { $0 + 1 } ?? 0)...]
  }

  /// Returns after the next `wakeWatches`.
  func waitForNews() async { await withCheckedContinuation { waiters.append($0) } }

  func wakeWatches() {
    for waiter in exchange(&waiters, with: []) { waiter.resume() }
  }
}
