import Host
import Testing

@testable import Archive

@Suite struct ArchiveCatalogTests {
  /// Timeline 2 begins when timeline 1 is at revision 10. The lists have the dates of their segments from then on.
  private func fork(_ earlier: [Int64], _ later: [Int64]) -> ArchiveCatalog {
    var entries: [ArchiveEntry] = [.backup(10, at: 50, of: 1)]
    entries += zip(11..., earlier).map { .changes($0, $0, at: $1, of: 1) }
    entries += zip(11..., later).map { .changes($0, $0, at: $1, of: 2) }
    return ArchiveCatalog(entries, branches: [BranchRecord(timeline: 2, earlier: 1, revision: 10)])
  }

  @Test func `a listing is ordered by revision, and has only the archive's objects`() {
    let history = ["1-9-3-4.changes", "1-2-5-5.changes", "1-2-5-5.backup"]
    let names = history + ["2-1-5.branch", "2-1.branch", "identity"]

    let catalog = ArchiveCatalog(sizes: Dictionary(uniqueKeysWithValues: zip(names, 1...)))

    #expect(catalog.history(of: 1).map(\.name) == history)
    #expect(catalog.branches == [BranchRecord(timeline: 2, earlier: 1, revision: 5)])
  }

  @Test(arguments: [(15, 25, 20), (20, 25, 25), (20, 18, 20)] as [(Int64, Int64, Int64)])
  func `a span has all of its backups, of which one at its end may extend it`(
    revision: Int64, date: Int64, end: Int64
  ) {
    let backups: [ArchiveEntry] = [.backup(10, at: 10), .backup(revision, at: date)]
    let span = ArchiveCatalog.Span(
      timeline: 0, from: moment(10), to: moment(end), lastRevision: 20, backups: backups.map(\.name))

    #expect(ArchiveCatalog(backups + [.changes(11, 20, at: 20), .changes(15, 20, at: 19)]).spans == [span])
  }

  @Test func `a timeline's fate needs both the dates and the running times`() {
    let hour = Array(stride(from: Int64(0), through: 3600, by: 90))
    let cases: [([Int64], later: [Int64], ArchiveCatalog.Fate)] = [
      ([], [0], .ended), ([0, 90], [0], .ranBeside), ([0, 90, 91], [0], .outlasted),
      ([0, 90, 91], [1], .ranBeside), ([0, 91], [0], .ranBeside), ([0, 90], hour + [3690], .superseded),
      ([0, 90], hour + [3689], .ranBeside), ([0, 90, 91], hour + [3690, 3780], .ranBeside),
    ]

    for (earlier, later, fate) in cases {
      #expect(fork(earlier, later).fate(of: 1, after: 2) == fate, "\(earlier) and \(later)")
    }
  }

  @Test func `a timeline's number counts as its start only without a branch record`() {
    let entries: [ArchiveEntry] = [.backup(10, at: 5, of: 1)]
    let record = BranchRecord(timeline: 1, earlier: 5000, revision: 3)

    #expect(ArchiveCatalog(entries).fate(of: 1, after: 5000) == .ended)
    #expect(ArchiveCatalog(entries, branches: [record]).fate(of: 1, after: 5000) == nil)
  }

  @Test(
    arguments: [([], 40, []), ([60], 60, [1]), ([60], 61, []), ([60, 120, 180], 999, [1])]
      as [([Int64], Int64, [Int64])])
  func `a timeline may be a copy of one that outlasted it or still ran`(
    dates: [Int64], second: Int64, originals: [Int64]
  ) {
    #expect(fork(dates, [0]).originals(of: 2, at: moment(second)) == originals)
  }

  @Test(arguments: [(9, [2, 3]), (10, [1, 2, 3])] as [(Int64, [Int64])])
  func `the choices are the timelines that were not replaced, or else all`(revision: Int64, choices: [Int64])
  {
    let branches = ["2-1-10", "3-2-\(revision)", "1-3-\(revision)"].compactMap {
      BranchRecord(name: $0 + ".branch")
    }
    let catalog = ArchiveCatalog([1, 2, 3].map { .backup(10, of: $0) }, branches: branches)

    let text = #expect(throws: CommandFailure.self) { try catalog.latestTimeline() }?.description ?? ""

    #expect(catalog.timelines.filter { text.contains("--timeline \($0) ") } == choices)
  }
}
