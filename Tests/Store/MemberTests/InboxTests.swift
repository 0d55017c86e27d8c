import Keyspace
import NIOCore
import NIOEmbedded
import Testing

@testable import Member

@Suite("The consensus loop's inbox")
struct InboxTests {
  private let loop = EmbeddedEventLoop()
  private var read: PendingRead { PendingRead(deadline: .distantFuture, eventLoop: loop) { _ in } }

  private func proposal(bytes: Int = 1, on other: EmbeddedEventLoop? = nil) -> PendingProposal {
    PendingProposal(
      command: [UInt8](repeating: 0, count: bytes), deadline: .distantFuture, eventLoop: other ?? loop
    ) { _ in }
  }

  private func applied(_ index: UInt64, isUrgent: Bool = false) -> ConsensusLoop.Event {
    .applied(
      ApplyResult(
        position: StorePosition(appliedIndex: index), leaseChanges: [], system: nil, isUrgent: isUrgent))
  }

  @Test("hands over the requests of a turn together, and no loop waits for another's turn")
  func turns() throws {
    var inbox = Inbox()
    let other = EmbeddedEventLoop()
    let added = try [inbox.add(proposal()).get(), inbox.add(read), inbox.add(proposal(on: other)).get()]
    let early = inbox.take()
    let firstEnd = inbox.endTurn(of: ObjectIdentifier(other))
    let taken = inbox.take()
    let secondEnd = inbox.endTurn(of: ObjectIdentifier(loop))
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
    let taken = inbox.take()

    #expect(actions.indices.filter { actions[$0] == .wake } == [count - 1])
    #expect(taken.proposals.count == count + 1)
  }

  @Test("wakes the loop for the applier only if the report is urgent or awaited, and keeps the order")
  func reports() {
    var inbox = Inbox()
    let unawaited = [inbox.add(applied(1)), inbox.add(applied(2, isUrgent: true))]
    let taken = inbox.take().events.map { event -> UInt64 in
      guard case .applied(let news) = event else { return 0 }
      return news.position.appliedIndex
    }
    let beforeAwaiting = [inbox.add(applied(3)), inbox.setAwaitsApply(true)]
    _ = inbox.take()
    let awaited = inbox.add(applied(4))

    #expect(unawaited == [.nothing, .wake] && taken == [1, 2])
    #expect(beforeAwaiting == [.nothing, .wake] && awaited == .wake && inbox.appliedIndex == 4)
  }

  @Test(
    "refuses proposals beyond its limit until others have their response, and everything once it is closed")
  func refusals() {
    var inbox = Inbox()
    let large = proposal(bytes: 1 << 20)
    let accepted = (0..<200).count { _ in inbox.add(large) != .failure(.overloaded) }
    inbox.release(proposalBytes: large.size)
    _ = inbox.add(large)
    let left = inbox.close()
    let late = (inbox.add(large), inbox.add(read), inbox.add(applied(1)))

    #expect(accepted == Inbox.proposalBytesLimit / large.size && left.proposals.count == accepted + 1)
    #expect(late == (.failure(.stopping), nil, nil))
  }
}
