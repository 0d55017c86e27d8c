import NIOCore
import Raft
import Testing

@testable import Member

@Suite struct ApplyQueueTests {
  private let start = NIODeadline.uptimeNanoseconds(0)

  private func entries(_ indexes: ClosedRange<LogIndex>) -> [Entry] {
    indexes.map { Entry(index: $0, term: 1, kind: .command, payload: Array(repeating: 0, count: 936)) }
  }

  @Test func `a full queue takes more only when a whole batch is applied`() {
    var queue = ApplyQueue(applied: 10, limit: 4000, now: start)
    queue.commit(through: 90, at: start)
    queue.submit(entries(11...12))
    #expect(queue.next == 13...90)
    queue.submit(entries(13...14))
    #expect(queue.next == nil && queue.hasBacklog)

    queue.recordApplied(through: 11, at: start)
    #expect(queue.next == nil)
    queue.recordApplied(through: 12, at: start)
    #expect(queue.next == 15...90)
  }

  @Test(arguments: [false, true])
  func `entries from the log are due unless a snapshot has replaced them`(isReplaced: Bool) {
    var queue = ApplyQueue(applied: 10, limit: 4000, now: start)
    queue.commit(through: 20, at: start)
    queue.beginLoad()
    if isReplaced { queue.submitSnapshot(at: 50, now: start) }
    queue.commit(through: 60, at: start)
    #expect(queue.next == nil)

    let isDue = queue.endLoad(from: 11)

    #expect(isDue == !isReplaced)
    #expect(queue.next == (isReplaced ? 51...60 : 11...60))
  }

  @Test func `a stall counts from the first work or the last progress`() {
    var queue = ApplyQueue(applied: 0, limit: 4000, now: start)
    #expect(queue.stall(at: start + .seconds(5)) == nil)
    queue.commit(through: 1, at: start + .seconds(5))
    queue.commit(through: 2, at: start + .seconds(6))
    queue.submit(entries(1...2))
    #expect(queue.stall(at: start + .seconds(8)) == .seconds(3))

    queue.recordApplied(through: 1, at: start + .seconds(8))

    #expect(queue.stall(at: start + .seconds(9)) == .seconds(1))
  }

  @Test func `a snapshot is work until it is applied`() {
    var queue = ApplyQueue(applied: 10, limit: 4000, now: start)

    queue.submitSnapshot(at: 50, now: start + .seconds(5))
    #expect(queue.stall(at: start + .seconds(8)) == .seconds(3))
    queue.recordApplied(through: 50, at: start + .seconds(8))

    #expect(queue.isIdle)
  }
}
