import Keyspace
import NIOCore
import NIOEmbedded
import Raft
import Testing

@testable import Member

@Suite("The consensus loop's inbox")
struct InboxTests {
  private let loop = EmbeddedEventLoop()
  private let start = MonotonicTime(nanoseconds: 0)
  private var read: PendingRead { PendingRead(deadline: .distantFuture, eventLoop: loop) { _ in } }

  private func proposal(bytes: Int = 1, on other: EmbeddedEventLoop? = nil) -> PendingProposal {
    PendingProposal(
      command: [UInt8](repeating: 0, count: bytes), deadline: .distantFuture, eventLoop: other ?? loop
    ) { _ in }
  }

  private func applied(_ index: UInt64, isUrgent: Bool = false) -> LoopEvent {
    .applied(
      ApplyResult(
        position: StorePosition(appliedIndex: index), leaseChanges: [], system: nil, isUrgent: isUrgent))
  }

  @Test("hands over the requests of a turn together, and no loop waits for another's turn")
  func turns() throws {
    var inbox = Inbox()
    let other = EmbeddedEventLoop()
    let added = try [inbox.add(proposal()).get(), inbox.add(read), inbox.add(proposal(on: other)).get()]
    let early = inbox.take(at: start)
    let firstEnd = inbox.endTurn(of: ObjectIdentifier(other), at: start)
    let taken = inbox.take(at: start)
    let secondEnd = inbox.endTurn(of: ObjectIdentifier(loop), at: start)
    let nextTurn = inbox.add(read)

    #expect(added == [.finishTurn, .nothing, .finishTurn] && early.proposals.isEmpty)
    #expect(firstEnd == .wake && taken.proposals.count == 2 && taken.reads.count == 1)
    #expect(secondEnd == .nothing && nextTurn == .finishTurn)
  }

  @Test(
    "does not wait for the end of a long turn",
    arguments: [(1, Inbox.batchCount), (Inbox.batchBytes / 4, 4)])
  func longTurn(bytes: Int, count: Int) throws {
    var inbox = Inbox()
    let actions = try (0...count).map { _ in try inbox.add(proposal(bytes: bytes)).get() }
    let taken = inbox.take(at: start)

    #expect(actions.indices.filter { actions[$0] == .wake } == [count - 1])
    #expect(taken.proposals.count == count + 1)
  }

  /// An inbox that has released so many reads at `start`, which have their responses.
  private func inbox(afterReads count: Int) -> Inbox {
    var inbox = Inbox()
    _ = turn(&inbox, reads: count, at: 0)
    _ = inbox.take(at: start)
    inbox.complete(reads: count)
    return inbox
  }

  private func turn(_ inbox: inout Inbox, reads count: Int, at microseconds: UInt64) -> Inbox.Action {
    for _ in 0..<count { _ = inbox.add(read) }
    return inbox.endTurn(of: ObjectIdentifier(loop), at: start.advanced(by: microseconds * 1000))
  }

  @Test("waits for seven eighths of a crowd, with one timer")
  func crowd() {
    var inbox = inbox(afterReads: 16)
    let actions = [1, 12, 1].map { turn(&inbox, reads: $0, at: 100) }

    #expect(actions == [.setTimer(4_000_000), .nothing, .wake] && inbox.take(at: start).reads.count == 14)
  }

  @Test("does not rely on the timer of another loop, which may be stalled")
  func timers() {
    var inbox = inbox(afterReads: 16)
    let other = EmbeddedEventLoop()
    _ = turn(&inbox, reads: 1, at: 0)
    _ = inbox.add(PendingRead(deadline: .distantFuture, eventLoop: other) { _ in })
    let end = inbox.endTurn(of: ObjectIdentifier(other), at: start.advanced(by: 1_000_000))
    let due = inbox.timerFired(on: ObjectIdentifier(other), at: start.advanced(by: 4_000_000))

    #expect([end, due] == [.setTimer(3_000_000), .wake])
  }

  @Test("remembers a crowd beyond one release")
  func memory() {
    var inbox = inbox(afterReads: 32)
    _ = turn(&inbox, reads: 28, at: 0)
    _ = inbox.take(at: start)
    inbox.complete(reads: 28)

    #expect([27, 1].map { turn(&inbox, reads: $0, at: 0) } == [.setTimer(4_000_000), .wake])
  }

  @Test("waits only once for a crowd that has left")
  func departure() {
    var inbox = inbox(afterReads: 32)
    _ = turn(&inbox, reads: 1, at: 0)
    let early = inbox.timerFired(on: ObjectIdentifier(loop), at: start.advanced(by: 3_500_000))
    let due = inbox.timerFired(on: ObjectIdentifier(loop), at: start.advanced(by: 4_000_000))
    _ = inbox.take(at: start.advanced(by: 4_000_000))
    inbox.complete(reads: 1)

    #expect([early, due, turn(&inbox, reads: 1, at: 4100)] == [.setTimer(500_000), .wake, .wake])
  }

  @Test("does not wait for a few clients, for a crowd of long ago, or for one of the other kind")
  func noWait() {
    var (few, past, other) = (inbox(afterReads: 15), inbox(afterReads: 16), inbox(afterReads: 16))
    _ = other.add(proposal())
    let actions = [
      turn(&few, reads: 1, at: 0), turn(&past, reads: 1, at: 21_000), turn(&other, reads: 0, at: 0),
    ]

    #expect(actions == [.wake, .wake, .wake])
  }

  @Test("wakes the loop for the applier only if the report is urgent or awaited, and keeps the order")
  func reports() {
    var inbox = Inbox()
    let unawaited = [inbox.add(applied(1)), inbox.add(applied(2, isUrgent: true))]
    let taken = inbox.take(at: start).events.map { event -> UInt64 in
      guard case .applied(let news) = event else { return 0 }
      return news.position.appliedIndex
    }
    let beforeAwaiting = [inbox.add(applied(3)), inbox.setAwaitsApply(true)]
    _ = inbox.take(at: start)
    let awaited = inbox.add(applied(4))

    #expect(unawaited == [.nothing, .wake] && taken == [1, 2])
    #expect(beforeAwaiting == [.nothing, .wake] && awaited == .wake && inbox.appliedIndex == 4)
  }

  @Test(
    "refuses proposals beyond its limit until others have their response, and everything once it is closed")
  func refusals() {
    var inbox = Inbox()
    let large = proposal(bytes: (1 << 20) - proposal(bytes: 0).size)
    let accepted = (0..<200).count { _ in inbox.add(large) != .failure(.overloaded) }
    inbox.complete(proposals: 1, bytes: large.size)
    _ = inbox.add(large)
    let left = inbox.close()
    let late = (inbox.add(large), inbox.add(read), inbox.add(applied(1)))

    #expect(accepted == Inbox.proposalBytesLimit / large.size && left.proposals.count == accepted + 1)
    #expect(late == (.failure(.stopping), nil, nil))
  }

  @Test(
    "counts those that come before the responses into a crowd, and forgets it in time",
    arguments: [false, true])
  func growth(proposes: Bool) {
    var inbox = Inbox()
    func turn(_ count: Int, at milliseconds: UInt64, completing done: Int) -> Inbox.Action {
      let now = start.advanced(by: milliseconds * 1_000_000)
      for _ in 0..<count { if proposes { _ = inbox.add(proposal()) } else { _ = inbox.add(read) } }
      let action = inbox.endTurn(of: ObjectIdentifier(loop), at: now)
      _ = inbox.take(at: now)
      if proposes {
        inbox.complete(proposals: done, bytes: done * proposal().size)
      } else {
        inbox.complete(reads: done)
      }
      return action
    }

    let actions = [
      turn(48, at: 100, completing: 0), turn(16, at: 100, completing: 48), turn(39, at: 101, completing: 0),
      turn(1, at: 101, completing: 56), turn(1, at: 122, completing: 0),
    ]

    #expect(actions == [.wake, .setTimer(4_000_000), .nothing, .wake, .wake] && !inbox.isIdle)
  }

  @Test("hands over a full batch whatever the crowd, and then begins an empty one")
  func fullBatch() throws {
    var inbox = inbox(afterReads: 16)
    for _ in 0..<16 { _ = inbox.add(proposal()) }
    _ = turn(&inbox, reads: 0, at: 0)
    _ = inbox.take(at: start)
    let half = proposal(bytes: Inbox.batchBytes / 2 - proposal(bytes: 0).size)

    let full = try [inbox.add(half).get(), inbox.add(half).get(), turn(&inbox, reads: 0, at: 0)]
    let taken = inbox.take(at: start)
    let next = try [inbox.add(half).get(), inbox.add(proposal()).get()]

    #expect(
      full == [.finishTurn, .wake, .nothing] && taken.proposals.count == 2 && next == [.finishTurn, .nothing])
  }

  @Test("wakes nobody for a report that is not both there and awaited")
  func noReport() {
    var inbox = Inbox()
    let actions = [
      inbox.setAwaitsApply(true), inbox.setAwaitsApply(false), inbox.add(applied(1)),
      inbox.setAwaitsApply(false),
    ]

    #expect(actions.allSatisfy { $0 == .nothing })
  }
}
