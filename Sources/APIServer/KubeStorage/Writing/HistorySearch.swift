/// A write that was sent, and whose response was lost.
struct LostWrite: Sendable {
  let write: StoreWrite
  /// A revision that the store had reached before the write was sent.
  let since: Int64
}

/// The changes that count as the result of a lost write, so that none counts for two.
struct ClaimedChanges: Sendable {
  private struct Change: Hashable {
    let key: [UInt8]
    let revision: Int64
  }

  /// At least so many are remembered, which is more than a server has writes in flight.
  static let capacity = 10_000

  private var recent: Set<Change> = []
  private var older: Set<Change> = []

  /// Returns false if the change was claimed before.
  mutating func claim(_ key: [UInt8], at revision: Int64) -> Bool {
    let change = Change(key: key, revision: revision)
    guard !older.contains(change), recent.insert(change).inserted else { return false }
    if recent.count == Self.capacity { (older, recent) = (recent, []) }
    return true
  }
}

/// Finds lost writes among the changes of the store. A value without I/O.
///
/// A put of exactly the writer's bytes counts as the writer's. Objects have a UID and name their managers, so
/// two writers rarely write the same. One that must be sure has to put something of its own into the value.
///
/// It needs all changes of the writes' keys after their `since`, in order. The key of an update or a deletion must
/// have had the write's revision at `since`, or have got it later.
struct HistorySearch: Sendable {
  private let writes: [LostWrite]
  /// The indices of the writes that are still looked for, by key.
  private var undecided: [[UInt8]: [Int]]
  /// For each write, the revision at which it was applied, or nil if it has not been found.
  private(set) var revisions: [Int64?]
  /// Those of earlier searches, and of this one.
  private(set) var claims: ClaimedChanges

  init(_ writes: [LostWrite], claims: ClaimedChanges = ClaimedChanges()) {
    self.claims = claims
    self.writes = writes
    undecided = Dictionary(grouping: writes.indices) { writes[$0].write.key }
    revisions = Array(repeating: nil, count: writes.count)
  }

  mutating func see(_ change: StoredChange) {
    guard let indices = undecided[change.object.key] else { return }
    let revision = change.object.modRevision
    var remaining: [Int] = []
    for index in indices {
      let write = writes[index].write
      if revision <= max(writes[index].since, write.modRevision) {
        remaining.append(index)
      } else if Self.isResult(change, of: write), claims.claim(write.key, at: revision) {
        revisions[index] = revision
      } else if write.isCreation {
        // The key may become absent again. Any other write can only be the next change of its key.
        remaining.append(index)
      }
    }
    undecided[change.object.key] = remaining
  }

  private static func isResult(_ change: StoredChange, of write: StoreWrite) -> Bool {
    guard let value = write.value else { return change.kind == .delete }
    let creates = change.object.createRevision == change.object.modRevision
    return change.kind == .put && creates == write.isCreation && change.object.value == value
  }
}
