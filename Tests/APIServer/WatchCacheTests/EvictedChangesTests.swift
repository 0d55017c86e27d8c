import DequeModule
import KubeStorage
import Testing

@testable import WatchCache

@Suite struct EvictedChangesTests {
  private var evicted = EvictedChanges(after: 10, prefixCount: Things.prefix.count)

  private mutating func record(_ name: String, _ value: String, at revision: Int64, expiry: Int) {
    evicted.record(Things.creation(name, value, at: revision), after: revision - 1, expiry: expiry, now: 0)
  }

  /// For two namespaces and two nodes, the oldest revision from which a watch needs no replay.
  private var quietSince: [Int64?] {
    [
      Things.scope("/things/a/"), Things.scope("/things/b/"), Things.scope(node: "n1"),
      Things.scope(node: "n2"),
    ].map { scope in
      (0...20).first { !evicted.mayConcern(Things.selection(scope), after: $0) }
    }
  }

  @Test mutating func `a change concerns its namespace and its node, or all nodes if it cannot be decoded`() {
    for revision: Int64 in [12, 11] { record("a/1", "x|n1|", at: revision, expiry: 5) }
    #expect(quietSince == [12, 10, 12, 10])

    record("b/1", "broken", at: 13, expiry: 5)
    #expect(quietSince == [12, 13, 13, 13] && evicted.spans.count == 1)
  }

  @Test mutating func `all that is known of a change goes with its time`() {
    for number in 1...3 { record("\(number)/1", "x|n\(number)|", at: Int64(10 + number), expiry: number) }

    for now in 0...3 {
      evicted.expire(now: now, windowFloor: 13)

      let floor = Int64(10 + now)
      #expect(evicted.trackedFloor == floor && evicted.floor == (now < 3 ? floor : nil))
      #expect([evicted.latest.count, evicted.latestByField.count] == [3 - now, 3 - now])
    }
  }

  @Test(arguments: [(0, nil), (1, nil), (2, 0)] as [(Int, Int64?)])
  mutating func `earlier history is admitted only while no change has expired`(expiry: Int, floor: Int64?) {
    record("a/1", "x||", at: 11, expiry: expiry)
    #expect(evicted.trackedFloor == (expiry == 0 ? 11 : 10))
    evicted.expire(now: 1, windowFloor: 11)

    for expiry in [8, 9] { evicted.includeEarlierHistory(expiry: expiry) }

    #expect(evicted.floor == floor && evicted.nextExpiry != 9)
  }
}
