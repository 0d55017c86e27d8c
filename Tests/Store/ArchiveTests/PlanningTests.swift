import Host
import Testing

@testable import Archive

private func at(_ seconds: Int64) -> Moment { Moment(milliseconds: seconds * 1000) }

@Suite struct ManifestTrackerTests {
  @Test(arguments: 11...30 as ClosedRange<Int64>)
  func `no restore has a write without the key that it needs`(change: Int64) throws {
    let archive = try ScriptedArchive()
    var tracker = ManifestTracker()
    let segments = try [(6, 10), (11, 20), (21, 30)].map { (first: Int64, last: Int64) in
      try archive.changes(first, last) { segment in
        segment.marks = segment.marks.filter { mark in
          tracker.observe([mark.revision < change ? 1 : 2], after: mark.revision)
          return !tracker.isPending
        }
        segment.manifest = tracker.take(forSegmentFrom: first)
      }
    }

    for target: Int64 in 11...30 {
      let revision = try archive.bucket(backups: [5], segments).restore(to: at(target)).revision
      let keys = segments.last { $0.entry.last <= revision && !$0.content.manifest.isEmpty }?.content.manifest
      #expect(keys == [revision < change ? 1 : 2])
      #expect(revision >= min(target, change - 1))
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
