import Host
import Testing

@testable import Archive

private func at(_ seconds: Int64) -> Moment { Moment(milliseconds: seconds * 1000) }

/// In these tests, revision N is written in second N.
private func backup(_ revision: Int64, timeline: Int64 = 0) -> ArchiveEntry {
  ArchiveEntry(kind: .backup, timeline: timeline, time: at(revision), first: revision, last: revision)
}

private func changes(_ first: Int64, _ last: Int64) -> ArchiveEntry {
  ArchiveEntry(kind: .changes, timeline: 0, time: at(last), first: first, last: last)
}

extension ArchiveCatalog {
  /// If all backups are intact.
  fileprivate func expired(after verified: ArchiveEntry, retention: Duration, at now: Moment? = nil)
    -> [ArchiveEntry]
  {
    let now = now ?? verified.time
    let base = retentionBases(upTo: verified, retention: retention, at: now).first
    return base.map { expired(before: $0, retention: retention, at: now) } ?? []
  }
}

@Suite struct ReplayPlanTests {
  private func revision(_ entries: [ArchiveEntry], to target: Int64? = nil, corrupt: ArchiveEntry? = nil)
    throws -> Int64
  {
    let (catalog, moment) = (ArchiveCatalog(entries), target.map(at))
    var plan = ReplayPlan(catalog, from: try catalog.bases(for: moment, timeline: nil)[0], to: moment)
    while let entry = try plan.next() {
      if entry == corrupt {
        plan.reject(because: "it is corrupt")
      } else {
        plan.accept(entry, marks: (entry.first...entry.last).map { .init(time: at($0), revision: $0) })
      }
    }
    return plan.revision
  }

  @Test func `every moment is reached through overlapping segments`() throws {
    let entries = [backup(10), changes(5, 20), changes(15, 18), changes(19, 30), backup(25), changes(31, 40)]

    for target: Int64 in 10...40 { #expect(try revision(entries, to: target) == target) }
    #expect(try revision(entries) == 40)
    for target: Int64 in [9, 41] {
      #expect(throws: CommandFailure.self) { try revision(entries, to: target) }
    }
  }

  @Test func `a gap is named with a moment that can be restored, and a later backup bridges it`() throws {
    let entries = [backup(10), changes(11, 20), changes(26, 30)]

    let text = try #require(throws: CommandFailure.self) { try revision(entries) }.description

    #expect(text.contains("revisions 21 to 25") && text.hasSuffix("--to \(at(20))"))
    #expect(try revision(entries, to: 20) == 20)
    #expect(try revision(entries + [backup(27)]) == 30)
    #expect(ArchiveCatalog(entries + [backup(15), backup(27)]).spans.map(\.lastRevision) == [20, 30])
  }

  @Test func `a corrupt segment fails the restore unless another has its revisions`() throws {
    let entries = [backup(10), changes(11, 20)]

    #expect(throws: CommandFailure.self) { try revision(entries, corrupt: entries[1]) }
    #expect(try revision(entries + [changes(8, 22)], corrupt: entries[1]) == 22)
  }

  @Test func `writes whose time is unknown are left out`() throws {
    var plan = ReplayPlan(ArchiveCatalog([backup(10), changes(11, 30)]), from: backup(10), to: at(20))

    plan.accept(changes(11, 30), marks: [.init(time: at(29), revision: 29)])

    #expect(try plan.next() == nil)
    #expect(plan.revision == 10 && plan.moment == at(10))
  }
}

@Suite struct ArchiveCatalogTests {
  private let restored = backup(51, timeline: 50_000)

  @Test func `the timeline is the newest at the moment, unless two ran side by side`() throws {
    let catalog = ArchiveCatalog([backup(10), changes(11, 40), restored])
    let forked = ArchiveCatalog(catalog.entries + [changes(41, 60)])

    #expect(try catalog.bases(for: nil, timeline: nil) == [restored])
    #expect(try catalog.bases(for: at(30), timeline: nil) == [backup(10)])
    #expect(throws: CommandFailure.self) { try forked.bases(for: nil, timeline: nil) }
    #expect(try forked.bases(for: nil, timeline: 0) == [backup(10)])
  }

  @Test func `an old timeline does not pass for the latest when the new one has no backup`() throws {
    var orphan = restored
    orphan.kind = .changes
    let catalog = ArchiveCatalog([backup(10), orphan])

    #expect(throws: CommandFailure.self) { try catalog.bases(for: nil, timeline: nil) }
    #expect(try catalog.bases(for: nil, timeline: 0) == [backup(10)])
  }

  @Test(arguments: [(0, 30), (5, 20), (10, 20), (11, 10), (99, 10)] as [(Int, Int64)])
  func `retention keeps every moment of its period`(seconds: Int, oldest: Int64) {
    let all = [backup(10), backup(20), backup(30), changes(9, 18), changes(19, 28), changes(29, 38)]

    let expired = ArchiveCatalog(all).expired(after: backup(30), retention: .seconds(seconds))

    let kept = all.filter { !expired.contains($0) }
    #expect(ArchiveCatalog(kept).spans.map { [$0.from, $0.to] } == [[at(oldest), at(38)]])
    #expect(kept.allSatisfy { $0.last >= oldest })
  }

  @Test func `without a new backup, objects expire with time, but never the last verified backup`() {
    let catalog = ArchiveCatalog([backup(10), backup(20), backup(30), changes(11, 19), changes(20, 29)])
    func expired(after verified: Int64, now: Int64) -> [ArchiveEntry] {
      catalog.expired(after: backup(verified), retention: .seconds(15), at: at(now))
    }

    #expect(expired(after: 20, now: 34) == [])
    #expect(expired(after: 20, now: 35) == [backup(10), changes(11, 19)])
    #expect(expired(after: 20, now: 9999) == [backup(10), changes(11, 19)])
    #expect(expired(after: 25, now: 9999) == [], "the verified one is not in this archive")
  }

  @Test func `an earlier backup can be the base in place of one that is not intact`() {
    let catalog = ArchiveCatalog([backup(10), backup(20), backup(30), backup(40), changes(21, 29)])

    let bases = catalog.retentionBases(upTo: backup(40), retention: .seconds(5), at: at(40))

    #expect(bases == [backup(30), backup(20), backup(10)])
    #expect(catalog.expired(before: backup(20), retention: .seconds(5), at: at(40)) == [backup(10)])
  }

  @Test func `a partial file is abandoned unless it has recent changes or is not the archive's`() {
    let abandoned = [backup(4000).name + ".part", changes(1, 400).name + ".part"]
    let others = [changes(1, 401).name + ".part", backup(1).name, backup(1).name + ".copy", "notes.part"]

    #expect((abandoned + others).filter { Archiver.isAbandonedUpload($0, at: at(4000)) } == abandoned)
  }

  @Test func `an earlier timeline stays until the new one covers the period`() {
    let later = backup(70, timeline: 50_000)
    let catalog = ArchiveCatalog([backup(10), restored, later])

    #expect(catalog.expired(after: restored, retention: .seconds(15)) == [])
    #expect(catalog.expired(after: later, retention: .seconds(15)) == [backup(10)])
  }

  @Test(arguments: [
    "identity", "1-2-3-4.changes.part", "1-2-4-3.changes", "2027-01-01-1.backup", "a/1-2-3-3.backup",
  ])
  func `other objects are not the archive's`(name: String) {
    #expect(ArchiveEntry(name: name, size: 1) == nil)
  }
}

@Suite struct ManifestTrackerTests {
  @Test(arguments: 11...30 as ClosedRange<Int64>)
  func `no restore has a write without the key that it needs`(change: Int64) {
    var tracker = ManifestTracker()
    var segments: [(entry: ArchiveEntry, content: ChangeSegment)] = []
    for entry in [changes(6, 10), changes(11, 20), changes(21, 30)] {
      var segment = ChangeSegment()
      for revision in entry.first...entry.last {
        tracker.observe([revision < change ? 1 : 2], after: revision)
        if !tracker.isPending { segment.marks.append(.init(time: at(revision), revision: revision)) }
      }
      segment.manifest = tracker.take(forSegmentFrom: entry.first)
      segments.append((entry, segment))
    }

    for target: Int64 in 11...30 {
      var (plan, keys) = (ReplayPlan(ArchiveCatalog([]), from: backup(5), to: at(target)), [UInt8]())
      for (entry, segment) in segments where entry.first <= target {
        plan.accept(entry, marks: segment.marks)
        if !segment.manifest.isEmpty, plan.revision == entry.last { keys = segment.manifest }
      }
      #expect(keys == [plan.revision < change ? 1 : 2])
      #expect(plan.revision >= min(target, change - 1))
    }
  }

  @Test func `new keys are repeated until a segment begins after the change`() {
    var tracker = ManifestTracker()

    tracker.observe([1], after: 20)

    let manifests = [5, 20, 21, 30].map { tracker.take(forSegmentFrom: $0) }
    #expect(manifests == [[1], [1], [1], []])
  }
}

@Suite struct MomentTests {
  @Test(arguments: ["2027-01-15T08:00Z", "2027-01-15 09:00:00+01:00", "2027-01-14t22:30:00.000999-09:30"])
  func `time zones are applied`(text: String) {
    #expect(Moment(text) == at(1_800_000_000))
  }

  @Test func `a fraction is kept`() {
    #expect(Moment("2027-01-15T08:00:01.05Z")?.description == "2027-01-15T08:00:01.050Z")
  }

  @Test(arguments: [
    "14:02", "2027-01-15T08:00:00", "2027-02-30T08:00Z", "2027-01-15T24:00Z", "2027-01-15T08:00+1", "",
    "2027-01-15T08:00.5Z", "1969-12-31T23:59Z",
  ])
  func `a time that is ambiguous or does not exist is refused`(text: String) {
    #expect(Moment(text) == nil)
  }
}
