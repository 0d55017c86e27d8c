import BackupFile
import Testing

@testable import Archive

@Suite struct RetentionTests {
  private let archive: ScriptedArchive
  private var bucket: SimulatedBucket

  init() throws {
    archive = try ScriptedArchive()
    bucket = archive.bucket(backups: [10, 20, 30], try archive.chain(9, 38))
  }

  /// Revision N of each timeline was seen at the uptime of N seconds.
  private func plan(verified: Int64 = 30, keep: Int, now: Int = 30) -> RetentionPlan {
    var ages = ArchiveAges(parsing: "", at: .zero)
    for entry in bucket.entries.sorted() {
      ages.record(entry.last, of: entry.timeline, at: .seconds(entry.last))
    }
    return RetentionPlan(
      catalog: bucket.catalog(), ages: ages, verified: archive.backup(verified), keep: .seconds(keep),
      now: .seconds(now))
  }

  @Test(arguments: [(0, 30), (5, 20), (10, 20), (11, 10), (99, 10)] as [(Int, Int64)])
  func `retention keeps every moment of its period`(seconds: Int, oldest: Int64) {
    let plan = plan(keep: seconds)

    let expired = plan.bases(isSpaceShort: true).first.map(plan.expired(before:)) ?? []

    let kept = bucket.entries.filter { !expired.contains($0.name) }
    #expect(ArchiveCatalog(Array(kept)).spans.map { [$0.from, $0.to] } == [[moment(oldest), moment(38)]])
    #expect(kept.allSatisfy { $0.last >= oldest })
  }

  @Test func `no base follows the verified backup, which is one only if space is short`() {
    let plan = plan(verified: 20, keep: 15, now: 9999)

    #expect(plan.bases(isSpaceShort: true).map(\.last) == [20, 10])
    #expect(plan.bases(isSpaceShort: false).map(\.last) == [10])
  }

  @Test
  mutating func
    `another timeline stays for the longer of both periods, and for ever if it went on beside this one`()
    throws
  {
    var other = archive
    other.timeline = 7
    bucket = other.bucket(try other.chain(11, 20), addedTo: bucket)
    bucket.branches = ["0-7-20.branch", "0-3-5.branch", "7-3-5.branch"].compactMap(BranchRecord.init(name:))
    let provenance = SegmentProvenance(previous: HistoryPoint(revision: 10), term: 1, keepSeconds: 50)

    #expect([34, 35].map { plan(keep: 15, now: $0).endedTimelines } == [[], [7]])
    #expect(plan(keep: 15, now: 69).expired(timeline: 7, provenance: provenance) == [])
    #expect(plan(keep: 15, now: 70).expired(timeline: 7, provenance: nil) == [])
    #expect(
      plan(keep: 15, now: 70).expired(timeline: 7, provenance: provenance)
        == ["7-10000-10-10.backup", "7-20000-11-20.changes", "0-7-20.branch", "7-3-5.branch"])
    bucket.branches[0].revision = 19
    #expect(plan(keep: 15, now: 9999).endedTimelines == [])
  }

  @Test(arguments: [(30, true, true), (30, false, false), (25, true, false)] as [(Int64, Bool, Bool)])
  func `nothing expires before an audit, or without the verified backup`(
    verified: Int64, isAudited: Bool, mayExpire: Bool
  ) {
    let policy = ArchivePolicy(flush: .seconds(3), every: .seconds(10), keep: .seconds(1))
    var state = TermState(timeline: 0, term: 39, policy: policy, reported: nil, spooled: nil, at: .zero)
    state.recordVerified(archive.backup(verified), at: .zero)
    if isAudited { state.audit(bucket.catalog(), listedAfter: state.baseline, matches: [], at: .zero) }

    let plan = state.retention(of: bucket.catalog(), at: .seconds(99))

    #expect((plan != nil) == mayExpire)
  }

  @Test func `a successor counts on from a short report, which makes nothing older and little younger`() {
    var ages = ArchiveAges(parsing: "", at: .zero)
    for revision: Int64 in 1...1000 { ages.record(revision, of: 0, at: .seconds(revision)) }

    let report = ages.encoded(at: .seconds(1000))
    let inherited = ArchiveAges(parsing: report, at: .seconds(5))

    #expect(report.split(separator: " ").count == 32)
    for revision: Int64 in stride(from: 1, to: 1000, by: 37) {
      let lost = .seconds(1010 - revision) - inherited.age(of: archive.backup(revision), at: .seconds(15))
      #expect(lost >= .zero && lost <= .seconds(64))
    }
  }

  @Test
  func
    `a partial file is abandoned unless it has recent changes, or is another timeline's or not the archive's`()
  {
    let abandoned = ["0-4000000-5-5.backup.part", "0-400000-1-4.changes.part"]
    let others = [
      "0-401000-1-4.changes.part", "0-1-1-1.backup", "0-1-1-1.backup.copy", "7-1-1-1.backup.part",
      "notes.part",
    ]

    #expect(
      (abandoned + others).filter { Archiver.isAbandonedUpload($0, sparing: [7], at: moment(4000)) }
        == abandoned)
  }

  @Test(arguments: [
    "identity", "1-2-3-4.changes.part", "1-2-4-3.changes", "2027-01-01-1.backup", "a/1-2-3-3.backup",
    "2027-01-01.branch",
  ])
  func `other objects are not the archive's`(name: String) {
    #expect(ArchiveEntry(name: name, size: 1) == nil && BranchRecord(name: name) == nil)
  }

  @Test func `a report has the ages of the own backups and of the other timelines' ends`() {
    var ages = ArchiveAges(parsing: "0:5:9 0:10:8 0:10:7 1:10:6 2:20:5 3:10:4", at: .zero)
    let catalog = ArchiveCatalog([
      .backup(10), .backup(20), .changes(11, 30), .backup(10, of: 1), .changes(11, 30, of: 1),
      .backup(20, of: 2),
    ])

    ages.observe(catalog, own: 0, at: .zero)
    #expect(ages.encoded(at: .zero) == "0:10:8 0:20:0 1:30:0 2:20:5")

    ages.observe(ArchiveCatalog([]), own: 0, at: .zero)
    #expect(ages.encoded(at: .zero) == "0:10:8 0:20:0")
  }

  @Test func `malformed ages are skipped`() {
    let valid = "4:1:\(1 << 50 - 1)"

    let ages = ArchiveAges(parsing: "x 0:1 1:1:1:1 2:1:-1 3:1:\(1 << 50) \(valid)", at: .zero)

    #expect(ages.encoded(at: .zero).split(separator: ":").dropLast() == ["4", "1"])
  }

  @Test(arguments: [2, 17, 32] as [Int64])
  func `a full report drops the age whose neighbors are closest`(dense: Int64) {
    var (ages, now) = (ArchiveAges(parsing: "", at: .zero), Duration.zero)

    for revision: Int64 in 1...33 {
      now += .seconds([dense: 2, dense + 1: 1][revision] ?? 10)
      ages.record(revision, of: 0, at: now)
    }

    #expect(ages.age(of: .backup(dense), at: now) == ages.age(of: .backup(dense + 1), at: now))
  }

  @Test(
    arguments: [(0.5, 1, [0.5, 3, 11]), (10, 500, [1, 30, 500]), (10, 1e10, [1, 30, 4_294_967_295])]
      as [(Double, Double, [Double])])
  func `marks, reports and the period that others must keep follow from the flags`(
    flush: Double, keep: Double, expected: [Double]
  ) {
    let policy = ArchivePolicy(flush: .seconds(flush), every: .zero, keep: .seconds(keep))

    let intervals: [Duration] = [policy.pace, policy.reportInterval, .seconds(policy.keepSeconds)]

    #expect(intervals == expected.map(Duration.seconds))
  }
}
