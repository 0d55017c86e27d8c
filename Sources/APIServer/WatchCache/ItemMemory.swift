internal import Synchronization

/// The memory for objects in their encoded form as items of lists. All caches of an API server share one.
///
/// An item is kept when its object is listed for the second time within `seconds`, so the one list with which an
/// informer starts costs no memory. It is dropped when no list has used it for that long. At the limit nothing is
/// evicted, and further items are not kept: a list that is too long would otherwise evict each item before its reuse.
package final class ItemMemory: Sendable {
  private struct Entry: Sendable {
    let object: CachedObject
    let format: Int
    let bytes: Int
  }

  static let seconds = 30
  private static let clock = SecondsClock()

  /// The time of a list, in seconds.
  package static var now: Int { clock.now }

  private let limit: Int
  let clock: SecondsClock
  private let timer: DeadlineTimer
  /// It may be locked while an object is, never the other way round.
  private let kept = Mutex<(entries: [Entry], bytes: Int)>(([], 0))

  package convenience init(bytes limit: Int = 64 << 20) { self.init(bytes: limit, clock: Self.clock) }

  init(bytes limit: Int, clock: SecondsClock) {
    self.limit = limit
    self.clock = clock
    timer = DeadlineTimer(clock.runtime)
  }

  var bytes: Int { kept.withLock { $0.bytes } }

  /// Returns whether `object` may keep an item of this size. The object counts too, since this keeps it alive.
  func admit(_ object: CachedObject, format: Int, bytes: Int) -> Bool {
    let entry = Entry(object: object, format: format, bytes: bytes + object.footprint)
    return kept.withLock { kept in
      guard kept.bytes + entry.bytes <= limit else { return false }
      if kept.entries.isEmpty {
        timer.set(nextSweep) { [weak self, clock] in self?.dropUnused(now: clock.now) }
      }
      kept.entries.append(entry)
      kept.bytes += entry.bytes
      return true
    }
  }

  private var nextSweep: ContinuousClock.Instant { clock.runtime.now + .seconds(Self.seconds / 3) }

  /// Returns when to call it again, or nil if nothing is kept.
  func dropUnused(now: Int) -> ContinuousClock.Instant? {
    var used: [Entry] = []
    var freed = 0
    for entry in kept.withLock({ exchange(&$0.entries, with: []) }) {
      if entry.object.dropItem(format: entry.format, unlessListedAfter: now - Self.seconds) {
        freed += entry.bytes
      } else {
        used.append(entry)
      }
    }
    return kept.withLock { kept in
      kept.entries += used
      kept.bytes -= freed
      return kept.entries.isEmpty ? nil : nextSweep
    }
  }
}
