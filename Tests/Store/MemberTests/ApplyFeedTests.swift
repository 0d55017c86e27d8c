import NIOCore
import Raft
import Testing

@testable import Member

@Suite struct ApplyFeedTests {
  private let now = NIODeadline.uptimeNanoseconds(0)

  private func feed(delay: Duration? = nil) -> ApplyFeed {
    var feed = ApplyFeed(applied: 0, tuning: Tuning(), delay: delay, now: now)
    feed.commit(through: 3, at: now)
    return feed
  }

  private func words(_ output: ApplyFeed.Output?) -> String? {
    switch output {
    case .apply(let entries): "apply \(entries.map(\.index))"
    case .load(let range): "load \(range)"
    case nil: nil
    }
  }

  @Test func `committed entries go to the applier once`() {
    var (feed, raft) = (feed(), Raft(entries: 5))

    let outputs = (0..<2).map { _ in words(feed.next(from: &raft, myself: .a, at: now)) }

    #expect(outputs == ["apply [1, 2, 3]", nil])
  }

  @Test(arguments: [false, true])
  func `entries that have left memory are read back, unless a snapshot overtakes them`(isOvertaken: Bool) {
    var (feed, raft) = (feed(), Raft(entries: 5, cachesEntries: false))
    #expect((0..<2).map { _ in words(feed.next(from: &raft, myself: .a, at: now)) } == ["load 1...3", nil])

    if isOvertaken { _ = feed.submitSnapshot(at: 9, now: now) }
    let output = feed.loaded(Entry.commands(1...3), from: 1, &raft, myself: .a, at: now)

    #expect(words(output) == (isOvertaken ? nil : "apply [1, 2, 3]"))
  }

  @Test func `delayed entries reach the applier before a snapshot`() {
    var (feed, raft) = (feed(delay: .seconds(1)), Raft(entries: 5))
    #expect(words(feed.next(from: &raft, myself: .a, at: now)) == nil)

    #expect(feed.submitSnapshot(at: 9, now: now).map(words) == ["apply [1, 2, 3]"])
  }
}
