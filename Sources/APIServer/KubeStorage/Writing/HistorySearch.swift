/// A write that was sent, and whose response was lost.
struct LostWrite: Sendable {
  let write: StoreWrite
  /// A revision that the store had reached before the write was sent.
  let since: Int64
}

/// Finds lost writes among the changes of the store. A value without I/O.
///
/// A put of exactly the writer's bytes counts as the writer's. Objects have a UID and name their managers, so
/// two writers rarely write the same. One that must be sure has to put something of its own into the value.
struct HistorySearch: Sendable {
  private let writes: [LostWrite]
  /// The indices of the writes that are still looked for, by key.
  private var undecided: [[UInt8]: [Int]]
  /// For each write, the revision at which it was applied, or nil if it has not been found.
  private(set) var revisions: [Int64?]

  init(_ writes: [LostWrite]) {
    self.writes = writes
    undecided = Dictionary(grouping: writes.indices) { writes[$0].write.key }
    revisions = Array(repeating: nil, count: writes.count)
  }

  /// The search needs all changes after this revision, in order.
  var start: Int64 { writes.map(\.since).min() ?? 0 }

  mutating func see(_ change: StoredChange) {
    guard let indices = undecided[change.object.key] else { return }
    let revision = change.object.modRevision
    var remaining: [Int] = []
    var isAttributed = false
    for index in indices {
      let write = writes[index].write
      if revision <= max(writes[index].since, write.modRevision) {
        remaining.append(index)
      } else if !isAttributed, Self.isResult(change, of: write) {
        revisions[index] = revision
        isAttributed = true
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
