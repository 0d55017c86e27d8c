internal import DequeModule
internal import Synchronization

/// The memory for what is derived from objects: encoded forms and attributes. All caches of a replica share
/// one, so that it has one bound. What was made first is dropped first, and everything after half a minute or
/// so: watchers that keep up take an event in its first moments.
package final class DerivedMemory: Sendable {
  private struct Entry: Sendable {
    var object: CachedObject
    var bytes: Int
    var second: Int
  }

  private struct Retained: Sendable {
    var entries = Deque<Entry>()
    var peakCount = 0
    var bytes = 0

    mutating func drop(while isTooMuch: (Entry, Int) -> Bool) -> [CachedObject] {
      peakCount = max(peakCount, entries.count)
      var dropped: [CachedObject] = []
      while let oldest = entries.first, isTooMuch(oldest, bytes) {
        entries.removeFirst()
        bytes -= oldest.bytes
        dropped.append(oldest.object)
      }
      entries.shrinkIfSparse(peakCount: &peakCount)
      return dropped
    }
  }

  private static let seconds = 30

  /// Lists have a limit of their own, so that a long one does not evict the events that watchers share.
  let items: ItemMemory
  private let limit: Int
  private let clock: SecondsClock
  private let timer: DeadlineTimer
  /// The lock keeps the total consistent with the entries. Objects drop their derived data only after it is
  /// released.
  private let kept = Mutex(Retained())

  package init(bytes limit: Int = 16 << 20, items: ItemMemory = ItemMemory()) {
    self.limit = limit
    self.items = items
    clock = items.clock
    timer = DeadlineTimer(clock.runtime)
  }

  package var bytes: Int { kept.withLock { $0.bytes } }

  /// Notes that `object` keeps `bytes` more. The object itself counts too, since it may live on only because
  /// of them.
  func charge(_ object: CachedObject, bytes: Int) {
    let entry = Entry(object: object, bytes: bytes + object.footprint, second: clock.now)
    let dropped = kept.withLock { kept in
      kept.entries.append(entry)
      kept.bytes += entry.bytes
      return kept.drop { _, bytes in bytes > limit }
    }
    for object in dropped { object.dropDerived() }
    timer.set(clock.instant(of: entry.second + Self.seconds)) { [weak self] in self?.dropOld() }
  }

  /// Returns when to call it again; nil: when something was charged.
  private func dropOld() -> ContinuousClock.Instant? {
    let oldest = clock.now - Self.seconds
    let (dropped, next) = kept.withLock { kept in
      (kept.drop { entry, _ in entry.second <= oldest }, kept.entries.first?.second)
    }
    for object in dropped { object.dropDerived() }
    return next.map { clock.instant(of: max($0 + Self.seconds, clock.now + Self.seconds / 3)) }
  }
}
