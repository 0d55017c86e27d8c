import Testing

@testable import Raft

@Suite struct MembershipTests {
  private func ids(_ numbers: UInt64...) -> [MemberID] { numbers.map { MemberID($0) } }

  @Test func `IDs are ordered by their numbers`() {
    #expect(ids(1, 2, 3).map { $0 < MemberID(2) } == [true, false, false])
  }

  @Test func `a quorum is a majority of the voters, and one of the outgoing voters`() throws {
    for voters in [ids(0), ids(0, 1), ids(0, 1, 2), ids(0, 1, 2, 3)] {
      for outgoing in [[], ids(1, 2, 3)] {
        let membership = Membership(voters: voters, outgoing: outgoing, learners: ids(3))
        for digits: UInt64 in 0..<81 {
          func reached(_ id: MemberID) -> LogIndex { digits / [1, 3, 9, 27][Int(id.rawValue)] % 3 }
          let medians = [voters, outgoing].filter { !$0.isEmpty }.map { side -> LogIndex in
            side.map(reached).sorted()[(side.count - 1) / 2]
          }

          try #require(membership.quorumIndex(reached) == medians.min())
          try #require(membership.hasQuorum { reached($0) > 0 } == !medians.contains(0))
        }
      }
    }
  }

  @Test func `only the exact encoding of a membership with voters decodes`() throws {
    let membership = Membership(voters: ids(1, 3), outgoing: ids(2, 3), learners: ids(4, 5))
    let bytes = membership.encoded
    var others = bytes.indices.map { Array(bytes[..<$0]) } + [bytes + [0]]
    for at in bytes.indices {
      for bit: UInt8 in [1, 2, 4] {
        others.append(Array(bytes[..<at]) + [bytes[at] ^ bit] + bytes[(at + 1)...])
      }
    }

    #expect(try Membership(decoding: bytes) == membership)
    for other in others { try #require(((try? Membership(decoding: other))?.encoded ?? other) == other) }
    for (count, isValid): (UInt64, Bool) in [(0, false), (1024, true), (1025, false)] {
      let large = Membership(voters: (0..<count).map { MemberID($0) })
      #expect(((try? Membership(decoding: large.encoded)) != nil) == isValid)
    }
  }

  @Test func `a leader makes each valid change, and says what is wrong with the others`() {
    var scenario = Scenario()
    scenario.expect("given members a b c d learners d", "a times out", "settle")
    let (c, d, e) = (MemberID(3), MemberID(4), MemberID(5))
    let cases: [(MembershipChange, String)] = [
      (.addLearner(e), "voters [1, 2, 3], outgoing [], learners [4, 5]"),
      (.remove(d), "voters [1, 2, 3], outgoing [], learners []"),
      (.remove(c), "voters [1, 2], outgoing [1, 2, 3], learners [4]"),
      (.promote(d), "voters [1, 2, 3, 4], outgoing [1, 2, 3], learners []"),
      (.replace(c, with: d), "voters [1, 2, 4], outgoing [1, 2, 3], learners []"),
      (.set(voters: [c], learners: [e]), "voters [3], outgoing [1, 2, 3], learners [5]"),
      (.addLearner(d), "4 is already a member"), (.remove(e), "5 is not a member"),
      (.promote(c), "3 is not a learner: add it as a learner first"),
      (.replace(c, with: e), "5 is not a learner: add it as a learner first"),
      (.replace(d, with: d), "4 is not a voter"),
      (.set(voters: [c], learners: [c]), "a voter cannot also be a learner"),
      (.set(voters: [], learners: []), "cannot remove the last voter"),
      (.set(voters: ids(1, 2, 3), learners: [d]), "the membership would not change"),
    ]

    for (change, expected) in cases {
      var raft = scenario.nodes["a"]!.raft
      #expect(raft.reaction(to: [.changeMembership(change, id: 1)], at: scenario.now).contains(expected))
    }
  }

  @Test func `a change waits for a first commit, the last change and a transfer`() {
    var scenario = Scenario()
    scenario.expect(
      "given members a b c d outside d", "a times out", "deliver all", "deliver all", "deliver all",
      "deliver all",
      "a adds learner d", "then change is not ready", "settle", "a adds learner d", "then change is taken",
      "a removes d", "then change is not ready", "settle", "a hands over", "a removes d",
      "then change is transferring")
  }

  @Test(arguments: [(4096, "taken"), (4097, "not ready")])
  func `a learner is promoted only if it lags little`(lag: Int, outcome: String) {
    var scenario = Scenario()
    scenario.expect("given members a b learners b", "settle", "cut a b")

    scenario.step(.propose(Array(repeating: Proposal(id: 0, payload: []), count: lag)), on: "a")

    scenario.expect("a promotes b", "then change is \(outcome)")
  }

  @Test func `a granted vote is final, and a refusal is not`() {
    let (voter, membership) = (MemberID(1), Membership(voters: ids(1)))
    for responses in 0..<8 {
      var votes = Votes()
      for bit in [1, 2, 4] { votes.record(voter, granted: responses & bit != 0) }

      #expect(votes.granted + votes.refused == [voter])
      #expect(
        [votes.hasWon(in: membership), votes.hasLost(in: membership)] == [responses > 0, responses == 0])
    }
  }
}
