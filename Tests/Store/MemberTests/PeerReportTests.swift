import MemberHealth
import MemberTable
import Raft
import Testing

@testable import Member

@Suite struct PeerReportTests {
  /// In the order of their kinds, which all releases share.
  private static let reports: [PeerReport] = [
    .hashes(HashReport()),
    .lineage(
      Lineage(founders: [.a], hasEntries: true, table: MemberTable(), met: [.a: 7], isRestored: false)),
    .delays(DelayReport(sustained: 1, longest: 2)), .controlLaneOffer,
    .progress(ProgressReport(round: 1, echo: 2, isReady: true, appliedIndex: 3, syncRounds: 4)),
  ]

  @Test func `each kind keeps its first byte, and is read back`() {
    #expect(Self.reports.map(\.encoded.first) == [1, 2, 3, 4, 5])
    #expect(Self.reports.map { PeerReport(decoding: $0.encoded) } == Self.reports)
  }

  @Test(arguments: [[], [0], [1], [2, 1], [3], [4, 0], [5, 1], [6, 1, 2]] as [[UInt8]])
  func `a report that is cut short or of a later release is unknown`(bytes: [UInt8]) {
    #expect(PeerReport(decoding: bytes) == .unknown(bytes))
  }
}
