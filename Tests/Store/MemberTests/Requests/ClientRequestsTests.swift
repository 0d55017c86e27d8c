import Bytes
import Keyspace
import MemberHealth
import MemberTable
import NIOCore
import Raft
import StoreAuthorization
import Testing

@testable import Member

@Suite struct ClientRequestsTests {
  @Test func `a proposal waits for a leader and a link, and is then forwarded once`() {
    var scene = RequestScene()
    scene.connected = []
    scene.propose(1)
    scene.hear(.b, term: 1)
    #expect(scene.forwards == [])

    scene.connected = [.b]
    scene.requests.linkOpened(to: .b)
    scene.wait(.seconds(1))

    #expect(scene.forwards == ["1 in 1 to 2"] && scene.takeOutcomes() == [])
  }

  @Test func `a forwarded proposal goes to the next leader only once an entry of its term is applied`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)
    scene.propose(1)

    scene.hear(.c, term: 2)
    scene.apply(through: 1, term: 1)
    scene.wait(.seconds(1))
    #expect(scene.forwards == ["1 in 1 to 2"])
    scene.apply(through: 2, term: 2)

    #expect(scene.forwards == ["1 in 1 to 2", "1 in 2 to 3"])
    scene.wait(.seconds(5))
    #expect(scene.takeOutcomes() == [.timedOutLeaderLost])
  }

  /// The leader would take the older ones for duplicates.
  @Test func `after a break in the contact with a leader, old attempts precede new ones`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)
    scene.propose(1)
    scene.step(.connectionClosed(.b))
    scene.settle()

    scene.step(
      .message(Message(term: 1, content: .heartbeat(Heartbeat(commit: 0, sent: 0, round: 0))), from: .b))
    scene.propose(2)

    #expect(scene.forwards == ["1 in 1 to 2", "1 in 1 to 2", "2 in 1 to 2"])
  }

  @Test func `a proposal goes to the leader of its own turn`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)

    scene.step(
      .message(Message(term: 2, content: .heartbeat(Heartbeat(commit: 0, sent: 0, round: 0))), from: .c))
    scene.propose(1)

    #expect(scene.forwards == ["1 in 2 to 3"])
  }

  @Test func `a forwarded ID is a duplicate only in its term`() {
    var proposals = Proposals(pending: PendingProposals())
    var context = RequestContext(myself: .a, term: 1, appliedIndex: 0, system: SystemState(), seed: 0)
    var (raft, leases) = (Raft(), LeaseService(timing: LeaseTiming(), longestRoundTrip: .zero))

    let taken = [1, 1, 2].map { (term: Term) in
      proposals.takeForwarded(
        [1], id: 5, term: term, from: .b, as: Status(role: .leader, term: term, leader: .a), &context)
      defer { proposals.step(&raft, &leases, at: .distantPast, &context) }
      return proposals.hasInput
    }

    #expect(taken == [true, false, true])
  }

  @Test func `each refusal goes to the sender of its proposal, in whatever order they come`() {
    var proposals = Proposals(pending: PendingProposals())
    var context = RequestContext(myself: .a, term: 1, appliedIndex: 0, system: SystemState(), seed: 0)
    let first = context.newID() + 1
    for (id, peer) in [(7, .b), (4, .c), (8, .b)] as [(RequestID, MemberID)] {
      proposals.takeForwarded(
        [1], id: id, term: 1, from: peer, as: Status(role: .leader, term: 1, leader: .a), &context)
    }

    proposals.refused(first + 1, .notReady, &context)
    proposals.accepted(first)
    for id in [first, first + 1, first + 2] { proposals.refused(id, .notReady, &context) }

    let refused = context.outputs.compactMap { output -> String? in
      guard case .send(.forwardRefused(let id, _), let peer) = output else { return nil }
      return "\(id) to \(peer.rawValue)"
    }
    #expect(refused == ["4 to 3", "8 to 2"])
  }

  @Test func `the index of an abandoned round serves no read`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)
    scene.read()

    scene.requests.readReady([1], at: 0, now: .distantPast)

    #expect(!scene.requests.isServing && !scene.requests.hasOutputs)
  }

  /// The client may grant the same ID again right behind its revocation, and the expiry would then revoke that lease.
  @Test func `a lease that a client revokes in the turn of its expiry is revoked once`() throws {
    var scene = RequestScene(voters: [.a])
    scene.apply(through: 1, term: 1)
    scene.requests.leasesRead(
      [StoredLease(id: 7, ttl: 2, remaining: 0)], term: 1, electionTimeout: 0, at: scene.now)
    scene.now = scene.now + .seconds(3)
    let command = try CommandCodec.encode(.leaseRevoke(id: 7))

    scene.requests.add([
      PendingProposal(command: command, deadline: scene.deadline, eventLoop: scene.client) { _ in }
    ])
    scene.requests.timerFired(applyStall: nil)
    scene.settle()

    #expect(scene.raft.lastIndex == 2)
  }

  @Test func `a leader appends a forwarded command once for each process, and only in its own term`() {
    var scene = RequestScene(voters: [.a])
    func appends(id: RequestID, term: Term) -> Bool {
      let before = scene.raft.lastIndex
      scene.requests.received(forward: [1], id: id, term: term, from: .b, as: scene.raft.status)
      scene.settle()
      return scene.raft.lastIndex > before
    }

    #expect([(5, 1), (5, 1), (4, 1), (6, 2), (6, 1)].map(appends) == [true, false, false, false, true])
    scene.requests.peerRestarted(.b)
    #expect(appends(id: 1, term: 1))
  }

  @Test func `a read that arrives during a round waits for the next, and for its index to be applied`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)
    scene.read()

    scene.confirmReads(at: 1)
    scene.apply(through: 1, term: 1)
    #expect(scene.takeOutcomes() == [] && scene.requests.isServing)
    scene.confirmReads(at: 3)
    scene.apply(through: 2, term: 1)
    #expect(scene.takeOutcomes() == [] && scene.requests.awaitsApply)
    scene.apply(through: 3, term: 1)

    #expect(scene.takeOutcomes() == [nil] && !scene.requests.isWaiting)
  }

  @Test(arguments: [false, true])
  func `every request that times out says whether there was a leader`(hasLeader: Bool) {
    var scene = RequestScene()
    if hasLeader { scene.hear(.b, term: 1) }
    scene.propose(1)
    scene.read()
    scene.renew(7)

    scene.wait(.milliseconds(4999))
    #expect(scene.takeOutcomes() == [])
    scene.wait(.seconds(1))

    #expect(scene.takeOutcomes() == Array(repeating: hasLeader ? .timedOut : .noLeader, count: 3))
  }

  @Test func `a withdrawal spares a write that may still commit, and a stop spares nothing`() {
    var scene = RequestScene()
    scene.hear(.b, term: 1)
    scene.propose(1)
    scene.connected = []
    scene.propose(2)
    scene.read()
    scene.renew(7)
    scene.requests.add(
      PendingMemberChange(
        change: .promote(id: 9), caller: .system, deadline: scene.deadline, eventLoop: scene.client
      ) {
        _ in
      })

    let counts = [.withdrawn(.diskFull), .stopping, .stopping].map {
      scene.requests.failAll($0).flatMap(\.outcomes).count
    }

    #expect(counts == [3, 2, 0] && scene.requests.pendingProposals == 0)
  }

  @Test(arguments: [false, true])
  func `a command of the new format waits briefly for the level`(isRaised: Bool) {
    var scene = RequestScene(level: .v1)
    scene.hear(.b, term: 1)
    let proposal = PendingProposal(command: [1], deadline: scene.deadline, eventLoop: scene.client) { _ in }
    scene.requests.add(needingLevel2: proposal, at: scene.now)
    var raised = SystemState()
    raised.level = .v2

    scene.apply(through: 1, term: 1, system: isRaised ? raised : nil)
    scene.wait(.seconds(4))

    #expect(scene.outputs.count { if case .submit = $0 { true } else { false } } == (isRaised ? 1 : 0))
    #expect(scene.takeOutcomes() == (isRaised ? [] : [.keyspace(.levelTooLow)]))
  }

  @Test func `a leader says that a lease is gone only once it has read the leases`() {
    var scene = RequestScene(voters: [.a])
    scene.apply(through: 1, term: 1)
    scene.renew(7)
    #expect(scene.takeOutcomes() == [])

    scene.requests.leasesRead([], term: 1, electionTimeout: 0, at: scene.now)
    scene.wait(.seconds(1))

    #expect(scene.takeOutcomes() == [.keyspace(.leaseNotFound)])
  }
}
