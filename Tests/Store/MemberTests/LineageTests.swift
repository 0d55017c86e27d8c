import Bytes
import MemberHealth
import MemberTable
import Raft
import Testing

@testable import Member

struct LineageTests {
  private let ids = [MemberID(1 << 40), MemberID(2 << 40), MemberID(3 << 40)]

  /// Both lists have an incarnation for each of three members.
  private func lineage(
    met: [UInt64?] = [], listed: [UInt64?] = [], hasEntries: Bool = true, isRestored: Bool = false
  ) throws -> Lineage {
    var table = MemberTable()
    let records = zip(ids, listed).map { id, incarnation in
      MemberRecord(id: id.rawValue, peerURLs: ["http://m\(id):1"], isInitial: true, incarnation: incarnation)
    }
    if !records.isEmpty { try table.apply(.bootstrap(records)) }
    var known: [MemberID: UInt64] = [:]
    for (id, incarnation) in zip(ids, met) { known[id] = incarnation }
    return Lineage(founders: ids, hasEntries: hasEntries, table: table, met: known, isRestored: isRestored)
  }

  @Test func `logs that rest on different directories of one member conflict`() throws {
    let pairs: [(Lineage, Lineage)] = try [
      (lineage(listed: [1, 2, nil]), lineage(listed: [nil, 9, 3])),
      (lineage(met: [1, 2, nil]), lineage(listed: [nil, 9, 3])),
      (lineage(met: [1, 2, nil]), lineage(met: [nil, 9, 3])),
      // The member that both majorities shared has been removed.
      (lineage(listed: [1, nil, 3]), lineage(listed: [nil, 2])),
      // The member that was restored twice came after the table.
      (
        lineage(met: [1, 2, 3], listed: [1, 2, nil], isRestored: true),
        lineage(met: [1, 2, 9], listed: [1, 2, nil], isRestored: true)
      ),
    ]
    for (one, other) in pairs { #expect(one.conflicts(with: other) && other.conflicts(with: one)) }
  }

  @Test func `lag and directories that never voted are no conflict`() throws {
    let pairs: [(Lineage, Lineage)] = try [
      (lineage(listed: [1, 2, nil]), lineage(met: [1, nil, 3])),
      (lineage(listed: [1, 2, nil]), lineage(met: [nil, 9, 3], hasEntries: false)),
      (lineage(listed: [1, 2, nil]), lineage(met: [1, 9, 3], listed: [1, 2, nil], isRestored: true)),
      (lineage(met: [1, 2, 3], listed: [1, 2, nil]), lineage(met: [1, 2, 9], listed: [1, 2, nil])),
    ]
    for (one, other) in pairs { #expect(!one.conflicts(with: other) && !other.conflicts(with: one)) }
  }

  @Test func `only a majority without history and with one list of members is new`() throws {
    let (new, old) = try (lineage(hasEntries: false), lineage())
    var ofFive = new
    ofFive.founders += [MemberID(4 << 40), MemberID(5 << 40)]
    let refused: [[Lineage?]] = [[], [nil], [old], [new, old], [ofFive]]

    #expect(new.isNewMajority(with: [new]) && !old.isNewMajority(with: [new]))
    #expect(try lineage(listed: [1], hasEntries: false).hasHistory && !new.contradicts(initialVoters: []))
    for peers in refused { #expect(!new.isNewMajority(with: peers)) }
    #expect(ofFive.isNewMajority(with: [ofFive, ofFive]) && !ofFive.isNewMajority(with: [ofFive]))
    #expect(
      old.contradicts(initialVoters: ofFive.founders) && !old.contradicts(initialVoters: ids.reversed()))
  }

  @Test func `a lineage decodes only whole, and is never confused with hashes`() throws {
    let sent = try lineage(met: [1, 2, 3], listed: [1, 2, nil], isRestored: true)

    #expect(try Lineage(report: sent.report) == sent)
    for length in sent.report.indices {
      #expect((try? Lineage(report: Array(sent.report.prefix(length)))) == nil)
    }
    #expect((try? HashReport(decoding: sent.report)) == nil)
    #expect((try? Lineage(report: HashReport().encoded)) == nil)
    #expect((try? Lineage(report: [3] + sent.report.dropFirst())) == nil)
  }

  @Test func `the claim of an added member changes no lineage`() throws {
    var table = MemberTable()
    try table.apply(
      .bootstrap([MemberRecord(id: ids[0].rawValue, peerURLs: ["http://a:1"], isInitial: true)]))

    try table.apply(.add(id: 1, peerURLs: ["http://d:1"], isLearner: false))
    try table.apply(.claim(id: 1, incarnation: 7))

    let claimed = Lineage(founders: ids, hasEntries: true, table: table, met: [:], isRestored: false)
    #expect(try claimed == lineage(listed: [nil]))
  }
}
