import MemberTable
import Raft
import Reconfiguration
import Testing

@Suite("A blank data directory")
struct JoinStepTests {
  @Test func usesTheIDOfAnAddedMemberOnlyIfTheLogGaveItThatID() throws {
    let added = try table([a, b, c], adding(d))
    let (mine, others) = (
      try table([a, b, c], adding(d), .claim(id: d.rawValue, incarnation: 7)),
      try table([a, b, c], adding(d), .claim(id: d.rawValue, incarnation: 8))
    )
    let cases: [(MemberTable, name: String, at: MemberID, MemberID?, JoinStep)] = [
      (added, "new", d, nil, .move(to: added.members[3], claims: true)),
      (added, "new", d, d, .wait), (mine, "new", d, d, .admit), (others, "new", d, d, .takeOwnID),
      (others, "new", d, id(9), .move(to: others.members[3], claims: false)),
      (others, "new", d, id(4, 2), .wait), (added, "m1", a, a, .takeOwnID),
      (added, "m1", id(9), nil, .move(to: added.members[0], claims: false)),
      (added, "renamed", a, id(9), .notListed),
    ]
    for (table, name, place, id, expected) in cases {
      let step = JoinStep(
        table: table, own: configured(name, at: url(place)), id: id, incarnation: 7, isAdmitted: false)
      #expect(step == expected)
    }
  }
}
