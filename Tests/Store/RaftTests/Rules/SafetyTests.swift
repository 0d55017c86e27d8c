import Raft
import Testing

/// Safety conditions that a running cluster seldom needs, each with the input that does.
@Suite struct SafetyTests {
  /// It leads term 2, has committed entry 2, and has entry 3 and a read under way.
  private func busyLeader() -> (member: DrivenMember, round: UInt64) {
    var a = DrivenMember.follower().stepped(.from(.b, .timeoutNow))
    a.win()
    a.step(.accepted(2, by: .b, term: 2), .accepted(2, by: .c, term: 2))
    a.step(.propose(), .read([7]))
    let round = a.heartbeats.first?.round ?? 0
    a.sync()
    return (a, round)
  }

  private func confirmation(of round: UInt64, term: Term = 2) -> Input {
    .from(.b, .heartbeatResponse(HeartbeatResponse(agreed: 2, sent: 0, round: round)), term: term)
  }

  /// §5.1. The same message in the present term shows that it could have had an effect.
  @Test func `a message of an earlier term has no effect`() {
    var candidate = DrivenMember.follower().stepped(.from(.b, .timeoutNow))
    candidate.sync()
    var follower = DrivenMember.follower().stepped(.append([1]), .heartbeat(term: 2))
    follower.sync()
    let (leader, round) = busyLeader()
    let cases: [(member: DrivenMember, input: (Term) -> Input)] = [
      (candidate, { .from(.b, .voteResponse(granted: true), term: $0) }),
      (leader, { .accepted(3, term: $0) }), (leader, { confirmation(of: round, term: $0) }),
      (follower, { .append([1], after: (2, 1), term: $0) }), (follower, { .from(.b, .timeoutNow, term: $0) }),
      (follower, { .from(.b, .committed(LogPosition(index: 2, term: 1)), term: $0) }),
      (follower.stepped(.accepted(0, term: 3)), { .vote(term: $0 + 1) }),
    ]

    for (member, input) in cases {
      let effects = [1, 2].map { term in
        member.stepped(input(term)).outputs.contains { if case .send = $0 { false } else { true } }
      }

      #expect(effects == [false, true], "\(input(1))")
    }
  }

  @Test func `a response to what was never sent counts for nothing`() {
    var (a, round) = busyLeader()

    a.step(.accepted(4, term: 2), confirmation(of: round + 1))

    #expect(a.raft.commitIndex == 2 && a.readIndexes == [])
  }

  /// §6.4 of the thesis: the round may have been confirmed before the read began.
  @Test func `a read that arrives during a round waits for the next`() {
    var (a, round) = busyLeader()
    a.step(.read([8]))

    a.step(confirmation(of: round))
    #expect(a.outputs.contains(.readReady([7], at: 2)))
    #expect(a.stepped(confirmation(of: round)).readIndexes == [])

    #expect(a.stepped(confirmation(of: round + 1)).outputs.contains(.readReady([8], at: 2)))
  }

  @Test func `the IDs of reads differ at each start, and a part of a frame echoes none`() {
    let sent = [1, 2].map { (seed: UInt64) in
      (
        DrivenMember.follower { $0.seed = seed }.stepped(.read([7])).sent,
        DrivenMember.leader { $0.seed = seed }.stepped(.read([7])).heartbeats
      )
    }
    let part = DrivenMember.follower().stepped(.receiving(from: .b)).stepped(.receiving(from: .b), after: 50)

    #expect(sent[0].0 != sent[1].0 && sent[0].1 != sent[1].1)
    #expect(part.sent == [.heartbeatResponse(HeartbeatResponse(agreed: 1, sent: 0, round: 0))])
  }

  @Test func `a vote in a term that is on disk already is written before it is sent`() {
    var a = DrivenMember.follower().stepped(.accepted(0, term: 2))
    a.sync()

    a.step(.vote(term: 2))

    #expect(
      a.sent == []
        && a.outputs.contains {
          if case .persist(let write) = $0 { write.hardState?.votedFor == .c } else { false }
        })
    #expect(a.stepped(a.synced).sent == [.voteResponse(granted: true)])
  }

  /// After a crash it could otherwise let the leader of the old term overwrite the entry.
  @Test func `an entry on disk is acknowledged in a new term only once that term is on disk too`() {
    let a = DrivenMember.follower().stepped(.append([], term: 2))

    #expect(a.acknowledged == 0 && a.stepped(a.synced).acknowledged == 1)
  }

  @Test func `an entry of a later term than its leader's is not appended`() {
    #expect(DrivenMember.follower().stepped(.append([2])).raft.lastIndex == 1)
  }

  @Test func `an applied entry stays in memory until it is on disk`() {
    var a = DrivenMember.follower { $0.maxCachedBytes = 0 }.stepped(.append([1], commit: 2))

    a.step(.applied(2))

    #expect(a.raft.cachedEntries(from: 2, through: 2, maxBytes: .max)?.count == 1)
  }

  /// Its disk still has the old log, which a restart would go by.
  @Test
  func `a member that installs a snapshot appends nothing, stores no commit index and does not campaign`() {
    let a = DrivenMember.follower().stepped(.snapshotReceived(.at(5), from: .b, term: 1))
    let writes = a.stepped(.heartbeat(term: 2)).outputs.compactMap {
      if case .persist(let write) = $0 { write.commit } else { nil }
    }

    #expect(a.stepped(.append([1], after: (5, 1))).raft.lastIndex == 5 && writes == [1])
    #expect(
      [.from(.b, .timeoutNow), .connectionClosed(.b), .tick].allSatisfy { a.stepped($0).role == .follower })
    var waiting = a
    waiting.run(for: 1000)
    #expect(waiting.role == .follower)
  }

  @Test func `a member votes for no log that ends in the term of a leader that contradicts its commits`() {
    var a = DrivenMember.follower().stepped(.from(.b, .committed(LogPosition(index: 1, term: 2)), term: 2))
    a.sync()

    let grants = [1, 2].map { (term: Term) in
      let request = VoteRequest(lastPosition: LogPosition(index: 9, term: term), isTransfer: false)
      var voter = a.stepped(.from(.c, .vote(request), term: 3))
      voter.sync()
      return voter.sent.contains(.voteResponse(granted: true))
    }

    #expect(grants == [true, false])
  }

  /// §6, and §4.2.2 of the thesis.
  @Test
  func
    `a leader that removes itself waits for the joint membership's commit, and then does not count itself`()
  {
    var a = DrivenMember.leader().stepped(.propose(), .changeMembership(.remove(.a), id: 9))

    a.step(a.synced, .accepted(2, by: .b), .accepted(2, by: .c))
    #expect(a.raft.commitIndex == 2 && a.raft.membership.isJoint)
    a.step(.accepted(3, by: .b), .accepted(3, by: .c))
    #expect(a.raft.membership == Membership(voters: [.b, .c]))
    a.step(a.synced, .accepted(4, by: .b))

    #expect(a.raft.commitIndex == 3 && a.stepped(.accepted(4, by: .c)).raft.commitIndex == 4)
  }
}
