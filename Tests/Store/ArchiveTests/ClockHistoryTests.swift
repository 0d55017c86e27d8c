import Testing

@testable import Archive

@Suite struct ClockHistoryTests {
  private let archive: ScriptedArchive

  init() throws { archive = try ScriptedArchive() }

  /// `marks` has the second of each marked revision.
  private func segment(
    _ entry: ArchiveEntry, marks: [Int64: Int64], _ edit: (inout ChangeSegment) -> Void = { _ in }
  ) throws -> LinkedSegment {
    var content = try archive.changes(entry.first, entry.last, edit).content
    content.marks = marks.sorted(by: <).map { .init(time: moment($1), revision: $0) }
    return try LinkedSegment(content, as: entry)
  }

  /// Only `segment` can be read. `reads` has the last revisions of the wanted segments, round by round.
  private func search(_ segment: LinkedSegment?, beside others: [ArchiveEntry] = [], for second: Int64 = 1000)
    -> (clock: ClockHistory, reads: [[Int64]])
  {
    let catalog = ArchiveCatalog(segment.map { others + [$0.entry] } ?? others)
    var (clock, reads) = (ClockHistory(catalog, timeline: 0, around: moment(second)), [[Int64]]())
    while case let wanted = clock.wanted, !wanted.isEmpty {
      reads.append(wanted.map(\.last))
      for entry in wanted { clock.record(entry == segment?.entry ? segment : nil, for: entry) }
    }
    return (clock, reads)
  }

  @Test func `segments with near dates are read first, and then those around the place of the moment`() {
    let cases: [(dates: [Int64], reads: [[Int64]])] = [
      ([100, 200, 939, 940, 1000, 1060, 1061, 1200], [[0, 3, 4, 5, 6], [1, 2, 7]]),
      ([100, 200, 300, 239, 400, 500], [[0, 2, 3, 5], [1, 4]]),
      ([100, 200, 300, 240, 400, 500], [[0, 2, 3, 5]]), ([2000, 2100, 2200], [[0]]),
      (Array(0...60) + Array(2000...2060), [[0, 60, 61], Array(10...59) + Array(62...111)]),
    ]

    for (dates, reads) in cases {
      #expect(search(nil, beside: zip(0..., dates).map { .changes($0, $0, at: $1) }).reads == reads)
    }
  }

  @Test(arguments: [40, 65] as [Int64])
  func `a mark of the moment ends the search, unless it was ahead of the watch`(revision: Int64) throws {
    let marked = try segment(.changes(31, 40, at: 1000), marks: [39: 999, revision: 1000])
    let others: [ArchiveEntry] = [
      .changes(11, 20), .changes(21, 30), .changes(41, 50, at: 2000), .changes(40, 60, at: 2000),
      .changes(61, 70, at: 2000), .backup(65, at: 2000),
    ]
    let expected: [[Int64]] = revision == 40 ? [[20, 40, 50]] : [[20, 40, 50], [70]]

    #expect(search(marked, beside: others).reads == expected)
  }

  @Test func `a segment that overlaps another dates only the revisions for which it has digests`() throws {
    let entry = ArchiveEntry.changes(11, 20, at: 20)
    let unlinked = try segment(entry, marks: [14: 14]) { $0.unlink() }
    let unmarked = try segment(entry, marks: [:]) { $0.unlink() }
    let old = try segment(entry, marks: [14: 14]) { $0.provenance = nil }
    let anchored = try segment(.changes(2, 20, at: 20), marks: [1: 5, 14: 14])
    let markedBeforeAnchor = try segment(anchored.entry, marks: [1: 5])
    // For the seconds 5, 15 and 25. A question mark stands for a warning.
    let cases: [(LinkedSegment, other: ArchiveEntry, String)] = [
      (unlinked, .changes(5, 10), "[] [14] [20]"), (unlinked, .changes(21, 30), "[] [14] [20]"),
      (unlinked, .backup(15, at: 99), "[] [14] [20]"), (old, .changes(5, 11), "[] [14] [20]"),
      (unlinked, .changes(5, 11), "[] []? []"), (unlinked, .changes(20, 30), "[] []? []"),
      (unmarked, .changes(5, 11), "[] [] []"), (anchored, .changes(5, 11), "[]? [14] [20]"),
      (markedBeforeAnchor, .changes(5, 11), "[]? [] []"),
    ]

    for (segment, other, expected) in cases {
      let found = [5, 15, 25].map { search(segment, beside: [other], for: $0).clock }.map {
        "\($0.targets.map(\.revision))\($0.unverified.contains(segment.entry) ? "?" : "")"
      }
      #expect(found.joined(separator: " ") == expected, "beside \(other.name)")
    }
  }

  @Test func `an earlier pass is a choice if it showed the moment, or was beyond it and is not overruled`()
    throws
  {
    // The times of the revisions from 11 on.
    let cases: [([Int64], String)] = [
      ([997, 1100, 1000], "11, 13 after a step"), ([996, 1100, 1000], "13 after a step"),
      ([900, 1060, 1000], "11, 13 after a step"), ([900, 1061, 1000], "13 after a step"),
      ([900, 2000, 950], "11, 13 after a step"), ([990, 200, 100, 1000], "14 after a step"),
      ([940, 100, 1000], "13 after a step"), ([939, 100, 1000], "13"), ([1000, 500], "11"),
    ]

    for (times, expected) in cases {
      let marks = Dictionary(uniqueKeysWithValues: zip(Int64(11)..., times))
      let targets = try search(segment(.changes(11, 20, at: 9999), marks: marks)).clock.targets
      let found = targets.map { "\($0.revision)\($0.followsClockStep ? " after a step" : "")" }
      #expect(found.joined(separator: ", ") == expected, "\(times)")
    }
  }

  @Test func `the date of a backup counts only where it fits between the marks of the last pass`() throws {
    let usual: [Int64: Int64] = [12: 990, 18: 1010]
    let cases: [([Int64: Int64], ArchiveEntry, String)] = [
      (usual, .backup(15, at: 1000), "15 at 1000, final"), (usual, .backup(15, at: 1001), "12 at 990"),
      (usual, .backup(15, at: 990), "15 at 990"), (usual, .backup(15, at: 989), "12 at 990"),
      (usual, .backup(18, at: 995), "18 at 995"), (usual, .backup(19, at: 995), "12 at 990"),
      (usual, .backup(12, at: 1060), "12 at 990, final"), (usual, .backup(12, at: 1061), "12 at 990"),
      (usual, .backup(12, at: 995), "12 at 990"), ([12: 990, 18: 100], .backup(15, at: 995), "12 at 990"),
      ([12: 1000], .backup(15, at: 1000), "15 at 1000, final"),
    ]

    for (marks, backup, expected) in cases {
      let targets = try search(segment(.changes(11, 20, at: 9999), marks: marks), beside: [backup]).clock
        .targets
      let found = targets.map {
        "\($0.revision) at \($0.moment.milliseconds / 1000)\($0.isFinal ? ", final" : "")"
      }
      #expect(found == [expected], "\(backup.name)")
    }
  }

  @Test(
    arguments: [(1000, 900, true), (999, 996, false), (999, 997, true), (1000, 1000, true)]
      as [(Int64, Int64, Bool)])
  func `a timeline ends at its last mark, and reaches a moment by that or by its last date`(
    date: Int64, mark: Int64, reachesMoment: Bool
  ) throws {
    let last = try segment(.changes(11, 20, at: date), marks: [12: 800, 14: mark])

    let clock = search(last).clock

    #expect(clock.reachesMoment == reachesMoment)
    #expect(clock.targets.map(\.moment) == [moment(mark)])
    #expect(clock.targets.map(\.digest) == [archive.store[20].point.digest])
  }
}
