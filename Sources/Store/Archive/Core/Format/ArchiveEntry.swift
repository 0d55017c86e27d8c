/// An object of an archive. Its name, `TIMELINE-TIME-FIRST-LAST.KIND`, says all that planning needs.
///
/// A timeline is one history of revisions. Each restore or rollback begins another.
struct ArchiveEntry: Hashable, Comparable, Sendable {
  enum Kind: String { case backup, changes }

  var kind: Kind
  var timeline: Int64
  /// All of its revisions were committed by then, by a clock that may have been wrong.
  var time: Moment
  /// For a full backup, both are its revision.
  var first: Int64
  var last: Int64
  var size = 0

  var name: String { "\(timeline)-\(time.milliseconds)-\(first)-\(last).\(kind.rawValue)" }

  /// Entries with the same name are equal, whether or not the size is known.
  static func == (left: ArchiveEntry, right: ArchiveEntry) -> Bool { left.identity == right.identity }

  /// The order of the history.
  static func < (left: ArchiveEntry, right: ArchiveEntry) -> Bool { left.identity < right.identity }

  func hash(into hasher: inout Hasher) { hasher.combine(last) }

  private var identity: (Int64, Int64, Int64, Int64, Int) {
    (timeline, last, first, time.milliseconds, kind == .backup ? 1 : 0)
  }
}

extension ArchiveEntry {
  /// Returns nil for anyone else's object.
  init?(name: String, size: Int) {
    let parts = name.split { $0 == "-" || $0 == "." }
    let numbers = parts.compactMap { Int64($0) }
    guard numbers.count == 4, let kind = Kind(rawValue: String(parts.last ?? "")), numbers[2] <= numbers[3],
      !numbers.contains(.max)
    else { return nil }
    self.init(
      kind: kind, timeline: numbers[0], time: Moment(milliseconds: numbers[1]), first: numbers[2],
      last: numbers[3], size: size)
    guard self.name == name else { return nil }
  }
}
