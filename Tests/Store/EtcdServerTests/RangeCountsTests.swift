import Keyspace
import Testing

@testable import EtcdServer

struct RangeCountsTests {
  private func range(from start: UInt8) -> KeyRange { KeyRange(start: [start], end: .unbounded) }

  @Test("the nearest earlier page of the same list is found")
  func nearest() {
    var counts = RangeCounts()

    for start: UInt8 in [4, 2, 6] {
      counts.record(.init(range: range(from: start), revision: 7, count: Int64(start)))
    }

    #expect((1...6).map { counts.enclosing(range(from: $0), at: 7)?.count } == [nil, 2, 2, 4, 4, 6])
    #expect(counts.enclosing(range(from: 4), at: 8) == nil)
    #expect(counts.enclosing(KeyRange(start: [4], end: .before([9])), at: 7) == nil)
  }

  @Test("old entries and long keys are not kept")
  func limits() {
    let long = KeyRange(start: [1], end: .before(.init(repeating: 2, count: RangeCounts.maxKeyBytes + 1)))
    var counts = RangeCounts()

    for revision in 0...Int64(RangeCounts.capacity) {
      counts.record(.init(range: range(from: 1), revision: revision, count: 5))
    }
    counts.record(.init(range: long, revision: 1, count: 5))

    #expect((0...1).map { counts.enclosing(range(from: 1), at: $0)?.count } == [nil, 5])
    #expect(counts.enclosing(long, at: 1) == nil)
  }
}
