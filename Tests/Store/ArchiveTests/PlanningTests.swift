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
  ])
  func `a time that is ambiguous or does not exist is refused`(text: String) {
    #expect(Moment(text) == nil)
  }
}
