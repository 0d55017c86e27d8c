import Bytes
import MemberHealth
import Testing

struct MemberDiagnosticsTests {
  private var report: MemberDiagnostics {
    var report = MemberDiagnostics()
    (report.role, report.term, report.commitIndex, report.appliedIndex) = (.leader, 3, 900, 899)
    (report.startTime, report.revision, report.watcherCount) = (1 << 60, 800, 57)
    report.peers = [.init(id: .max, isConnected: true, matchIndex: 0), .init(id: 2, isConnected: false)]
    report.leaderChanges = [
      LeaderChange(
        old: .init(id: 1, term: 2), new: .init(id: 2, term: 3), lost: 4, suspected: 5, elected: 6,
        firstWrite: 7),
      LeaderChange(),
    ]
    report.writeLatency = [.init(bound: 500, count: 1), .init(bound: .max, count: 2)]
    report.activity = .init(nanoseconds: 10, writes: 9, prefixes: [.init(key: [0xFF], writes: 8)])
    report.watchers = [.init(key: [1], rangeEnd: [0], client: "[::1]:5", revisionsBehind: 4)]
    return report
  }

  @Test func `a report survives the wire, beside fields of a later release`() throws {
    let unknown: [UInt8] = [15 << 3, 1, 15 << 3 | 5, 1, 2, 3, 4]

    #expect(try MemberDiagnostics(decoding: report.encoded + unknown) == report)
  }

  @Test func `truncated and oversized responses are errors`() {
    #expect(throws: WireError.truncated) {
      try MemberDiagnostics(decoding: Array(report.encoded.dropLast(3)))
    }
    #expect(throws: WireError.malformedMessage) {
      try MemberDiagnostics(decoding: [UInt8](repeating: 8, count: 1 << 20))
    }
  }
}
