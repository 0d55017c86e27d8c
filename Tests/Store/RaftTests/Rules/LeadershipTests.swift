import Raft
import Testing

@Suite struct LeadershipTests {
  @Test func `a read ends although the only peer that could confirm it is removed`() {
    var a = DrivenMember.leader(voters: 2).stepped(.changeMembership(.remove(.b), id: 9))
    a.step(a.synced, .read([7]))

    a.step(.accepted(2))

    #expect(a.raft.membership == Membership(voters: [.a]) && a.readIndexes == [1])
  }

  @Test func `a leader steps down when it has heard no quorum for longer than a timeout`() {
    var a = DrivenMember.leader().stepped(.propose(), .connectionOpened(.c))
    a.run(for: 80)

    a.expect(.tick, after: 20, gives: "to b: heartbeat, commit 1, sent 2; to c: heartbeat, commit 1, sent 1")
    a.expect(.tick, after: 20, gives: "follower in 1, led by none")
  }

  @Test func `a sole voter leads and serves reads even while it is blocked`() {
    var a = DrivenMember.leader(voters: 1).stepped(.stateMachineBlocked(true))

    a.run(for: 2100)

    a.expect(.read([7]), gives: "readReady([7], at: 1)")
  }

  @Test func `a transfer goes to a connected voter, once that has the whole log`() {
    var a = DrivenMember.leader(learners: [.d]).stepped(.propose())
    a.step(.accepted(2), .accepted(2, by: .d), .connectionClosed(.b))

    a.expect(.transferLeadership(to: nil), .propose(), gives: "refuse: transferring")

    #expect(a.stepped(.accepted(2, by: .c)).text.contains("to c: timeoutNow"))
  }

  /// The delay is measured from the first heartbeat after the proposal to the last before the responses.
  @Test(arguments: [(0, 500), (60, 580), (400, 1000)] as [(UInt64, UInt64)])
  func `a transfer is abandoned later if the followers have been slow`(delay: UInt64, duration: UInt64) {
    var a = DrivenMember.leader(voters: 3, DrivenMember.adaptive).stepped(.propose())
    a.run(for: delay)
    a.step(a.synced, .accepted(2), .accepted(2, by: .c))
    a.run(for: 60)

    a.step(.transferLeadership(to: .b))

    let ends = [duration - 1, duration].map { a.stepped(.tick, .propose(), after: $0).raft.lastIndex }
    #expect(ends == [2, 3])
  }

  @Test func `each step of a membership change follows the commit of the one before`() {
    var a = DrivenMember.leader().stepped(.changeMembership(.addLearner(.d), id: 0))
    #expect(a.raft.progress.map(\.id) == [.b, .c, .d])
    a.step(.accepted(2), .accepted(2, by: .c))

    a.step(.changeMembership(.remove(.a), id: 0))
    a.step(.accepted(3), .accepted(3, by: .c))
    #expect(a.raft.membership == Membership(voters: [.b, .c], learners: [.d]))
    a.step(.accepted(4), .accepted(4, by: .c))

    #expect(a.text.contains("to b: timeoutNow; learner in 1"))
  }
}
