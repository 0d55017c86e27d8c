import Bytes
import MemberTable
import Testing

@Suite("The member table")
struct MemberTableTests {
  private static let (a, b, c): (UInt64, UInt64, UInt64) = (1 << 40 | 1, 2 << 40 | 1, 3 << 40 | 1)

  private static let history: [MemberTableChange] = [
    .bootstrap([MemberRecord(id: a, name: "a", peerURLs: ["http://a:1"], isInitial: true, incarnation: 1)]),
    .add(id: c, peerURLs: ["http://b:1"], isLearner: true), .promote(id: c), .remove(id: c), .forget(id: c),
    .add(id: b, peerURLs: ["http://b:1"], isLearner: true), .claim(id: b, incarnation: 7),
    .claim(id: b, incarnation: 7), .update(id: b + 1, peerURLs: ["https://b:1"]),
    .publish(id: b, name: "b", clientURLs: ["http://b:2"], peerURLs: nil),
  ]

  private func table() throws -> MemberTable {
    var table = MemberTable()
    for change in Self.history { try table.apply(change) }
    return table
  }

  @Test func appliesChangesToTheSlotOfAnID() throws {
    let table = try table()
    let expected = MemberRecord(
      id: Self.b, name: "b", peerURLs: ["https://b:1"], clientURLs: ["http://b:2"], isLearner: true,
      incarnation: 7)
    #expect(table.members.last == expected)
    #expect(table.wasRemoved(Self.c + 5) && !table.isInitial)
  }

  @Test func refusesAChangeWithoutEffect() throws {
    let (a, b, c, new) = (Self.a, Self.b, Self.c, UInt64(4) << 40)
    let refusals: [(MemberTableChange, MemberTableError)] = [
      (Self.history[0], .idExists), (.add(id: c + 1, peerURLs: ["x"], isLearner: false), .idExists),
      (.add(id: new, peerURLs: ["http://a:1"], isLearner: false), .peerURLExists),
      (.add(id: new, peerURLs: [], isLearner: false), .invalidURLs),
      (.add(id: new, peerURLs: ["x"], isLearner: true), .tooManyLearners),
      (.remove(id: a), .notEnoughStarted), (.remove(id: c), .notFound), (.forget(id: b), .notFound),
      (.promote(id: a), .notLearner), (.claim(id: b, incarnation: 8), .idExists),
      (.claim(id: a, incarnation: 1), .idExists),
    ]
    let before = try table()
    for (change, error) in refusals {
      var table = before
      #expect(throws: error) { try table.apply(change) }
      #expect(table == before)
    }
  }

  @Test func keepsOnlyTheSurvivorAsAVoter() throws {
    var table = try table()
    try table.apply(.keepOnly(id: Self.b))
    #expect(table.members.map(\.isLearner) == [false] && table.removed == [Self.a, Self.c])
  }

  @Test func decodesWhatItEncodesAndNoPartOfIt() throws {
    var table = MemberTable()
    for change in Self.history + [.keepOnly(id: Self.a)] {
      try table.apply(change)
      #expect(try MemberTableChange(decoding: change.encoded) == change)
      #expect(try MemberTable(decoding: table.encoded) == table)
      let bytes = table.encoded
      #expect(bytes.indices.allSatisfy { (try? MemberTable(decoding: Array(bytes[..<$0]))) == nil })
    }
  }
}
