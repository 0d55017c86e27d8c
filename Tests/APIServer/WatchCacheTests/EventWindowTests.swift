import Bytes
import KubeStorage
import Testing

@testable import WatchCache

@Suite struct EventWindowTests {
  @Test(arguments: 0..<12) func `it keeps the most revisions that its limits allow`(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var limits = CacheLimits()
    // A creation costs 48 bytes, so that the limits are met exactly.
    (limits.windowEvents, limits.windowBytes) = (3 + random.below(6), 48 * (3 + random.below(6)))
    (limits.quietEvents, limits.quietBytes, limits.windowSeconds) = (random.below(4), 48 * random.below(4), 4)
    var window = EventWindow(after: 0, prefixCount: 8, limits)
    var kept: [(revision: Int64, second: Int)] = []
    var (floor, now) = (Int64(0), 0)
    for revision in Int64(1)...40 {
      for _ in 0..<random.below(3) {
        window.append(Things.creation(at: revision), now: now)
        kept.append((revision, now))
      }
      now += random.below(3)
      let share = random.below(7)

      window.trim(now: now, storedBytes: 12 * 48 * share)

      let most = min(limits.windowEvents, max(limits.windowBytes / 48, share))
      let quiet = min(limits.quietEvents, limits.quietBytes / 48)
      while let first = kept.first, kept.count > (now - first.second >= 4 ? quiet : most) {
        floor = first.revision
        kept.removeAll { $0.revision == floor }
      }
      try #require(window.changes(after: floor, atMost: kept.count)?.map(\.revision) == kept.map(\.revision))
      try #require(window.floor == floor && window.bytes == 48 * kept.count)
      #expect(window.changes(after: floor, atMost: kept.count - 1) == nil)
      let next: Int? = window.evicted.nextExpiry ?? (kept.count > quiet ? kept[0].second + 4 : nil)
      #expect(window.nextTrim == next)
    }
  }

  @Test(arguments: [(2, 10), (100, 32 << 10)])
  func `a slice ends with the revision that fills it`(changes: Int, size: Int) {
    var limits = CacheLimits()
    limits.sliceChanges = changes
    var window = EventWindow(after: 6, prefixCount: 8, limits)
    window.prepend([2, 3, 4, 4, 5].map { Things.creation(at: $0, size: size) }, after: 1, now: 0)
    window.append(Things.creation("b/1", at: 7), now: 0)

    let slices = [0, 1, 2, 4].map { window.slice(after: $0, for: Selection(Things.scope("/things/a/"))) }

    #expect(slices.map { $0?.changes.map(\.revision) } == [nil, [2, 3], [3, 4, 4], [5]])
    #expect(slices.map { $0?.isLast } == [nil, false, false, true] && window.bytes == 6 * 48)
  }

  @Test func `it releases its storage after a burst`() {
    var limits = CacheLimits()
    limits.quietEvents = 10
    var window = EventWindow(after: 0, prefixCount: 8, limits)
    for revision in Int64(1)...300 {
      window.append(Change(revision: revision, object: nil, previous: nil), now: 0)
    }

    window.trim(now: 75, storedBytes: 0)

    #expect(window.peakCount == 10)
  }
}
