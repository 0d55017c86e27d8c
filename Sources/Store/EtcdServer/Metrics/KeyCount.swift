import Keyspace
import Member
import Synchronization

/// The number of keys. They are counted once, and again after a snapshot was installed. In between, the number
/// follows from the member's changes, so that a scrape does not read the keyspace.
final class KeyCount: Sendable {
  /// The number of keys at the revision of `changes`.
  private let base = Mutex<(keys: Int64, changes: ChangeCounts)?>(nil)

  /// Returns nil if `count` must run first.
  func current(of member: any ServingMember) -> Int64? {
    guard let base = base.withLock({ $0 }) else { return nil }
    let now = member.changeCounts
    guard now.gaps == base.changes.gaps else { return nil }
    return base.keys + Int64(now.creates - base.changes.creates) - Int64(now.deletes - base.changes.deletes)
  }

  /// It blocks. If a compaction overtakes it, the number stays unknown until the next call.
  func count(in member: any ServingMember) {
    let changes = member.changeCounts
    guard current(of: member) == nil,
      let keys = try? member.keyspace.count(KeyRange(start: [0], end: .unbounded), revision: changes.revision)
    else { return }
    base.withLock { $0 = (keys, changes) }
  }
}
