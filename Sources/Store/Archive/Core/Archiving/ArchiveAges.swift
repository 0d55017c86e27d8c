/// How old the parts of an archive are at least, as counted by the archivers' monotonic clocks.
///
/// Each report has the ages, and the next archiver counts on from them. Time without an active archiver is not
/// counted, and a rollback of the store or a lost status only makes things younger. So whatever goes wrong, objects
/// are kept too long and never too briefly.
///
/// Invariant: the sightings of a timeline ascend by revision.
struct ArchiveAges {
  /// The timeline had reached `revision` by the uptime `since`, which is negative if that was before the boot.
  private struct Sighting {
    var revision: Int64
    var since: Duration
  }

  /// The limit for each timeline, which keeps reports small.
  private static let maxSightings = 32

  private var sightings: [Int64: [Sighting]] = [:]

  /// Reads words of the form `TIMELINE:REVISION:MILLISECONDS`, and skips others.
  init(parsing text: String, at now: Duration) {
    for word in text.split(separator: " ") {
      let numbers = word.split(separator: ":").compactMap { Int64($0) }
      guard numbers.count == 3, (0..<1 << 50).contains(numbers[2]) else { continue }
      record(numbers[1], of: numbers[0], at: now - .milliseconds(numbers[2]))
    }
  }

  func encoded(at now: Duration) -> String {
    sightings.sorted { $0.key < $1.key }.flatMap { timeline, list in
      list.map { "\(timeline):\($0.revision):\(Int64((now - $0.since) / .milliseconds(1)))" }
    }.joined(separator: " ")
  }

  func age(of entry: ArchiveEntry, at now: Duration) -> Duration {
    sightings[entry.timeline]?.first { $0.revision >= entry.last }.map { now - $0.since } ?? .zero
  }

  /// Notes the newest full backup of the archiver's own timeline and the end of each other one, and forgets the rest.
  mutating func observe(_ catalog: ArchiveCatalog, own: Int64, at now: Duration) {
    sightings = sightings.filter { $0.key == own || catalog.timelines.contains($0.key) }
    for timeline in catalog.timelines {
      let entries =
        timeline == own ? catalog.entries(.backup, of: own) : catalog.history(of: timeline).suffix(1)
      guard let oldest = entries.first, let newest = entries.last else { continue }
      sightings[timeline]?.removeAll { $0.revision < oldest.last }
      record(newest.last, of: timeline, at: now)
    }
  }

  mutating func record(_ revision: Int64, of timeline: Int64, at now: Duration) {
    var list = sightings[timeline] ?? []
    guard revision > list.last?.revision ?? 0 else { return }
    list.append(Sighting(revision: revision, since: now))
    // A backup whose sighting is dropped counts as young as the next one, so the densest place gives one up.
    func gap(around index: Int) -> Duration { list[index + 1].since - list[index - 1].since }
    if list.count > Self.maxSightings,
      let index = (1..<list.count - 1).min(by: { gap(around: $0) < gap(around: $1) })
    {
      list.remove(at: index)
    }
    sightings[timeline] = list
  }
}
