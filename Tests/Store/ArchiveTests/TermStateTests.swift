import BackupFile
import Testing

@testable import Archive

@Suite struct TermStateTests {
  private let policy = ArchivePolicy(flush: .seconds(3), every: .seconds(100), keep: .seconds(100))

  @Test(arguments: [10, 20, 30] as [Int64])
  func `a term begins after the report or the spool, whichever is further`(uploaded: Int64) throws {
    var status = ArchiveStatus()
    (status.timeline, status.revision) = (0, uploaded)
    let spooled = try ScriptedArchive().changes(11, 20)

    let state = TermState(
      timeline: 0, term: 40, policy: policy, reported: status, spooled: spooled, at: .zero)

    #expect(state.start.revision == max(uploaded, 20))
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
}
