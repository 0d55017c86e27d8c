internal import Checkers

/// Who has held the contenders' lock at each revision: the oldest key under its name.
struct LockModel {
  static let name = Array("lock".utf8)

  private var queue: [[UInt8]] = []
  private var holders: [(since: Int64, key: [UInt8]?)] = []

  /// Follows a change. If that is to the lock, it returns a request with the same effect.
  mutating func apply(_ event: History.Event, at revision: Int64) -> History.Request? {
    let key = event.keyValue.key
    guard key.starts(with: Self.name) else { return nil }
    if event.isDelete { queue.removeAll { $0 == key } } else if !queue.contains(key) { queue.append(key) }
    holders.append((revision, queue.first))
    return event.isDelete
      ? .deleteRange(History.DeleteRange(History.Keys(key)))
      : .put(History.Put(key, event.keyValue.value, lease: event.keyValue.lease))
  }

  func wasHeld(by key: [UInt8], within revisions: ClosedRange<Int64>) -> Bool {
    holders.last { $0.since <= revisions.lowerBound }?.key == key
      || holders.contains { revisions.contains($0.since) && $0.key == key }
  }
}
