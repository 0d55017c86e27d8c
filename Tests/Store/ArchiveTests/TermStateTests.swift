import BackupFile
import Testing

@testable import Archive

@Suite struct TermStateTests {
  private let policy = ArchivePolicy(flush: .seconds(3), every: .seconds(100), keep: .seconds(100))
  private let complete = ArchiveCatalog([.backup(5), .changes(6, 10)])

  /// A term whose predecessor has uploaded revision 10, and has verified a backup of revision 5.
  private func successor(spooled: LinkedSegment? = nil, _ edit: (inout ArchiveStatus) -> Void = { _ in })
    -> TermState
  {
    var status = ArchiveStatus()
    (status.revision, status.anchor, status.auth) = (10, 2, "same")
    status.verified = ArchiveEntry.backup(5).name
    edit(&status)
    return TermState(timeline: 0, term: 40, policy: policy, reported: status, spooled: spooled, at: .zero)
  }

  private func cut(_ first: Int64, _ last: Int64) -> ChangeRecorder.Cut {
    .init(
      entry: .changes(first, last),
      segment: ChangeSegment(marks: [.init(time: moment(last), revision: last)]),
      leases: [], end: HistoryPoint(revision: last, anchor: first, digest: 7))
  }

  private func isBackupDue(_ state: TermState, wall: Int64 = 0) -> Bool {
    state.isBackupDue(auth: nil, at: ClockReading(wall: moment(wall), uptime: .zero))
  }

  @Test(arguments: [10, 20, 30] as [Int64])
  func `a term begins after the report or the spool, whichever is further`(uploaded: Int64) throws {
    var status = ArchiveStatus()
    (status.timeline, status.revision) = (0, uploaded)
    let spooled = try ScriptedArchive().changes(11, 20)

    let state = TermState(
      timeline: 0, term: 40, policy: policy, reported: status, spooled: spooled, at: .zero)

    #expect(state.start.revision == max(uploaded, 20))
    #expect((state.start == spooled.end) == (uploaded < 20))
  }

  @Test(arguments: [nil, "same", "changed"] as [String?], [99, 100])
  func `a full backup is due after its interval or a change of users`(auth: String?, seconds: Int) throws {
    let backup = try ScriptedArchive().backup(50)
    var state = TermState(timeline: 0, term: 40, policy: policy, reported: nil, spooled: nil, at: .zero)
    state.recordVerified(backup, at: .zero)
    state.recordBackup(backup, begunAfter: state.baseline, auth: "same")

    let isDue = state.isBackupDue(auth: auth, at: ClockReading(wall: backup.time, uptime: .seconds(seconds)))

    #expect(isDue == (auth == "changed" || seconds == 100))
  }

  @Test(arguments: [(0, 7), (7, 0), (7, 3)] as [(Int64, Int64)])
  func `two timelines get a branch record only if they have none`(later: Int64, earlier: Int64) throws {
    let known = BranchRecord(timeline: later, earlier: earlier, revision: 10)
    let catalog = ArchiveCatalog([try ScriptedArchive().backup(10)], branches: [known])
    let state = TermState(timeline: 7, term: 40, policy: policy, reported: nil, spooled: nil, at: .zero)

    let missing = state.missingBranches(in: catalog)

    #expect(missing.map(\.earlier) == (earlier == 3 ? [0] : []))
  }

  @Test func `branch records precede the first backup, and name only other timelines`() {
    let new = successor { $0.verified = "" }
    let entries: [ArchiveEntry] = [.changes(6, 10), .backup(8, of: 3)]

    #expect(new.missingBranches(in: ArchiveCatalog(entries)).map(\.name) == ["0-3-8.branch"])
    #expect(new.missingBranches(in: ArchiveCatalog(entries + [.backup(5)])).isEmpty)
    #expect(successor().missingBranches(in: ArchiveCatalog(entries)).isEmpty)
  }

  @Test func `the first term of a timeline watches from its election on`() {
    #expect(successor { $0.timeline = 3 }.start == HistoryPoint(revision: 39))
  }

  @Test func `a full backup is due without a digest, or by the wall clock`() {
    #expect(isBackupDue(successor { $0.anchor = 0 }))
    #expect([99, 100].map { isBackupDue(successor(), wall: $0) } == [false, true])
  }

  @Test(arguments: ["same", ""])
  func `uploads are reported after an audit, and their moment only if no backup is needed`(auth: String) {
    var state = successor { $0.auth = auth }
    var expected = state.status
    let baseline = state.baseline
    for first: Int64 in [11, 21, 31] { state.recordSpooled(cut(first, first + 9)) }
    state.confirmUploads(2)
    #expect(state.status == expected)

    state.audit(complete, listedAfter: baseline, matches: [], at: .zero)
    state.confirmUploads(2)

    (expected.revision, expected.anchor, expected.digest) = (30, 21, 7)
    expected.moment = auth.isEmpty ? 0 : 30_000
    #expect(state.status == expected)
    #expect(state.unconfirmed.map(\.end.revision) == [40])
  }

  @Test func `a backup is repeated after a loss meanwhile, or a disconnection before its revision`() {
    let cases: [(event: (inout TermState) -> Void, isDue: Bool)] = [
      ({ $0.recordLoss(through: 30) }, true), ({ $0.recordDisconnection(at: 19) }, true),
      ({ $0.recordDisconnection(at: 20) }, false),
    ]
    for (event, isDue) in cases {
      var state = successor()
      let (baseline, backup) = (state.baseline, ArchiveEntry.backup(20, at: 3))
      state.recordSnapshot(at: 20)

      event(&state)
      state.recordVerified(backup, at: .zero)
      state.recordBackup(backup, begunAfter: baseline, auth: "same")

      #expect(isBackupDue(state) == isDue && state.status.moment == 3000)
    }
  }

  @Test(
    arguments: [
      (10, true, 0, "goes on"), (10, false, 0, "ends"), (10, false, 3, "ends"), (10, true, 3, "diverges"),
      (9, true, 0, "diverges"),
    ] as [(Int64, Bool, Int64, String)])
  func `a term needs its lease, its timeline and the revisions that it has watched`(
    revision: Int64, isHolder: Bool, timeline: Int64, expected: String
  ) {
    var state = successor()
    let lineage = ArchiveLineage(origin: "", clusterID: 1, timeline: timeline)

    let goesOn = state.observe(.init(revision: revision, isHolder: isHolder, lineage: lineage), after: 10)

    #expect((goesOn ? "goes on" : state.hasDiverged ? "diverges" : "ends") == expected)
  }

  @Test func `an audit compares the ends of what nothing else vouches for`() throws {
    let spooled = try ScriptedArchive().changes(21, 30)
    let unanchored = successor { $0.anchor = 0 }
    var (writing, audited) = (successor(), unanchored)
    writing.recordSpooled(cut(11, 20))
    writing.recordSnapshot(at: 15)
    writing.audit(complete, listedAfter: writing.baseline, matches: [], at: .zero)
    audited.audit(complete, listedAfter: audited.baseline, matches: [], at: .zero)
    let cases: [(TermState, [ArchiveEntry], ends: [Int64])] = [
      (successor(), [.changes(6, 10)], []), (unanchored, [.changes(6, 10)], [10]),
      (audited, [.changes(6, 10)], []),
      (unanchored, [.backup(4), .backup(5)], [4]),
      (
        successor(), [.changes(11, 20), .changes(11, 25), .changes(21, 30), .backup(30), .backup(31)],
        [25, 30, 31]
      ),
      (successor(spooled: spooled), [.changes(11, 20), spooled.entry], []),
      (writing, [.changes(11, 20), .changes(11, 12), .backup(15), .backup(16)], [12, 16]),
    ]

    for (state, entries, ends) in cases {
      #expect(state.foreignEnds(in: ArchiveCatalog(entries)).map(\.last) == ends, "\(entries.map(\.name))")
    }
  }

  @Test(
    arguments: [
      (10, .same, "passes"), (11, .same, "backup"), (10, .unknown, "backup"), (10, .different, "diverges"),
    ] as [(Int64, HistoryMatch, String)])
  func `what an audit finds outlasts the next one`(uploaded: Int64, match: HistoryMatch, expected: String) {
    var state = successor { $0.revision = uploaded }

    for matches in [[.same, match], []] {
      state.audit(complete, listedAfter: state.baseline, matches: matches, at: .zero)
    }

    #expect((state.hasDiverged ? "diverges" : isBackupDue(state) ? "backup" : "passes") == expected)
  }

  @Test func `an audit is due every hour`() {
    var state = successor()
    state.audit(complete, listedAfter: state.baseline, matches: [], at: .zero)
    state.recordVerified(.backup(10), at: .seconds(3590))

    #expect([3599, 3600].map { state.isAuditDue(auth: nil, at: .seconds($0)) } == [false, true])
  }

  @Test func `ages count from the audit or the retention that first lists an object`() {
    var state = successor()

    state.audit(complete, listedAfter: state.baseline, matches: [], at: .zero)
    _ = state.retention(of: ArchiveCatalog([.backup(5), .backup(8)]), at: .seconds(1))

    #expect(state.report(problem: "", nonce: 1, at: .seconds(3)).ages == "0:5:3000 0:8:2000")
  }
}
