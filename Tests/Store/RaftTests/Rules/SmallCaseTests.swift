import Raft
import Testing

/// Safety conditions whose decisions have few inputs, for all small ones. A log is written as its entries' terms.
@Suite struct SmallCaseTests {
  /// All logs of up to three entries in terms 1 to 3.
  private static let logs: [[Term]] = (0..<3).reduce([[]]) { shorter, _ in
    [[]] + shorter.flatMap { log in ((log.last ?? 1)...3).map { log + [$0] } }
  }

  /// The logs of a follower and its leader that LogMatching allows, with the length of their common prefix.
  private static let pairs: [(own: [Term], leader: [Term], common: Int)] = logs.flatMap { own in
    logs.compactMap { leader in
      let common = zip(own, leader).prefix { $0 == $1 }.count
      return zip(own, leader).dropFirst(common).contains { $0 == $1 } ? nil : (own, leader, common)
    }
  }

  private static let three = Membership(voters: [.a, .b, .c])

  private func entries(_ log: [Term]) -> [Entry] {
    zip(1..., log).map { Entry(index: $0, term: $1, kind: .command, payload: [0]) }
  }

  private func position(_ index: Int, in log: [Term]) -> LogPosition {
    LogPosition(index: LogIndex(index), term: index == 0 ? 0 : log[index - 1])
  }

  /// A member in term 4 with this durable log.
  private func member(_ log: [Term], commit: Int = 0, of membership: Membership = three) throws
    -> DrivenMember
  {
    DrivenMember(
      restoring: try RestoredState(
        hardState: HardState(term: 4), commit: LogIndex(commit),
        snapshot: SnapshotDescriptor(position: .origin, membership: membership), entries: entries(log)))
  }

  /// §5.3, and steps 2 to 5 of AppendEntries in figure 2.
  @Test func `an append replaces exactly what conflicts, and commits no more than it has checked`() throws {
    for (own, leader, common) in Self.pairs {
      for previous in 0...leader.count {
        for end in previous...leader.count {
          for commit in 0...leader.count {
            var a = try member(own)
            let sent = Array(entries(leader)[previous..<end])

            let append = Append(
              previous: position(previous, in: leader), entries: sent, commit: LogIndex(commit))
            a.step(.from(.b, .append(append), term: 4))

            let (isAccepted, place) = (previous <= common, "\(previous)..<\(end) of \(leader) to \(own)")
            #expect(a.log == (isAccepted && end > common ? Array(leader[..<end]) : own), "\(place)")
            #expect(a.raft.commitIndex == (isAccepted ? min(commit, end) : 0), "\(place)")
            // Only what it had before is on its disk.
            #expect(a.acknowledged == (isAccepted ? LogIndex(min(end, common)) : nil), "\(place)")
          }
        }
      }
    }
  }

  @Test func `a commit index without entries commits nothing that the leader may lack`() throws {
    for (own, leader, common) in Self.pairs {
      for index in 0...leader.count {
        let notice = try member(own).stepped(.from(.b, .committed(position(index, in: leader)), term: 4))
        let beat = Heartbeat(commit: LogIndex(min(index, own.count)), sent: 0, round: 0)

        #expect(notice.raft.commitIndex == (index <= common ? index : 0), "\(index) of \(leader) to \(own)")
        #expect(try member(own).stepped(.from(.b, .heartbeat(beat), term: 4)).raft.commitIndex <= common)
      }
    }
  }

  /// §7, and steps 1, 6 and 7 of InstallSnapshot in figure 13.
  @Test func `a snapshot replaces the log exactly if that lacks its last entry`() throws {
    for (own, leader, common) in Self.pairs {
      let cases: [(commit: Int, term: Term)] = (0...common).map { ($0, 3) } + (0...common).map { ($0, 4) }
      for index in leader.indices.map({ $0 + 1 }) {
        for (commit, term) in cases {
          let snapshot = SnapshotDescriptor(
            position: position(index, in: leader), membership: Membership(voters: [.b]))

          let a = try member(own, commit: commit).stepped(.snapshotReceived(snapshot, from: .b, term: term))

          let (installs, place) = (term == 4 && index > common, "\(index) of \(leader) to \(own)")
          #expect(a.outputs.contains(.installSnapshot(snapshot)) == installs, "\(place)")
          #expect(a.raft.lastIndex == (installs ? index : own.count), "\(place)")
          #expect(a.raft.commitIndex == (term == 4 ? max(index, commit) : commit), "\(place)")
          #expect(a.raft.membership == (installs ? snapshot.membership : Self.three), "\(place)")
        }
      }
    }
  }

  /// §5.4.2 and §6. Member `a` leads, and index 2 is the first of its term.
  @Test(arguments: [
    three, Membership(voters: [.a, .b, .c, .d]), Membership(voters: [.a, .b, .c], learners: [.d]),
    Membership(voters: [.a, .b, .c], outgoing: [.a, .d], learners: []),
    Membership(voters: [.a, .d], outgoing: [.a, .b, .c], learners: []),
    Membership(voters: [.b, .c, .d], outgoing: [.a, .b, .c], learners: []),
    Membership(voters: [.a], outgoing: [.b, .c, .d], learners: []),
  ])
  func `votes, commits and reads need a majority of each set of voters`(membership: Membership) throws {
    func isQuorum(_ members: [MemberID]) -> Bool {
      [membership.voters, membership.outgoing].allSatisfy {
        $0.isEmpty || 2 * $0.count(where: members.contains) > $0.count
      }
    }
    func grants(_ peers: [MemberID]) -> [Input] {
      peers.map { .from($0, .voteResponse(granted: true), term: 5) }
    }
    let peers = membership.all.filter { $0 != .a }
    var candidate = try member([1], of: membership).stepped(.from(.b, .timeoutNow, term: 4))
    candidate.sync()
    var leader = candidate
    leader.step(grants(peers))

    for mask in 0..<1 << peers.count {
      let some = peers.indices.filter { mask >> $0 & 1 == 1 }.map { peers[$0] }
      var elected = candidate
      elected.step(grants(some))
      #expect((elected.role == .leader) == isQuorum(some + [.a]), "\(some)")

      for (index, isWritten) in [(LogIndex(1), true), (2, false), (2, true)] {
        var a = leader
        // All have the entry, but only some have it on their disks.
        let responses = peers.map {
          Input.from(
            $0, .appendResponse(.accepted(agreed: 2, durable: some.contains($0) ? index : 0)), term: 5)
        }
        a.step((isWritten ? [a.synced] : []) + responses)
        #expect(
          a.raft.commitIndex == (index == 2 && isQuorum(some + (isWritten ? [.a] : [])) ? 2 : 0), "\(some)")
      }

      guard !membership.isJoint else { continue }
      var a = leader
      a.step([a.synced] + peers.map { .accepted(2, by: $0, term: 5) })
      a.step(.read([7]))
      let round = try #require(a.heartbeats.first).round
      // The others respond to an earlier heartbeat.
      a.step(
        peers.map {
          .from(
            $0,
            .heartbeatResponse(
              HeartbeatResponse(agreed: 2, sent: 2, round: some.contains($0) ? round : round - 1)), term: 5)
        })
      #expect(a.outputs.contains(.readReady([7], at: 2)) == isQuorum(some + [.a]), "\(some)")
    }
  }
}
