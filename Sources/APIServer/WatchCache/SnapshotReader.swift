/// Reads the selected objects of a snapshot in steps. Neither a long list nor a thousand watchers that begin
/// at once then hold all objects in memory, or occupy a thread for long.
struct SnapshotReader: Sendable {
  /// With a selector so many objects are looked at in one step: some milliseconds.
  private static let step = 1_000

  let snapshot: Snapshot
  private let selection: Selection
  /// The key of the next object to look at.
  private(set) var next: [UInt8]
  private(set) var isFinished = false

  init(_ snapshot: Snapshot, _ selection: Selection, from key: [UInt8]? = nil) {
    self.snapshot = snapshot
    self.selection = selection
    next = selection.prefix
    if let key, ByteOrder.compare(key, next) > 0 { next = key }
  }

  /// The number of objects still to be read, or nil if a selector makes that unknown.
  var remaining: Int64? {
    selection.isByKey ? (isFinished ? 0 : Int64(snapshot.count(selection, from: next))) : nil
  }

  /// Returns up to `count` objects, and stops once they exceed `bytes`. The result may be empty before the
  /// end, if the selector rejects all objects of a step.
  mutating func read(count: Int, bytes: Int = .max) -> [CachedObject] {
    guard !selection.isSingleKey else {
      isFinished = true
      return snapshot.objects[selection.prefix].flatMap { selection.admits($0) ? [$0] : nil } ?? []
    }
    var found: [CachedObject] = []
    var size = 0
    var looked = 0
    var stop: [UInt8]?
    let isByKey = selection.isByKey
    let maxExamined = selection.hasSelector ? Self.step : .max
    snapshot.forEach(selection, from: next) { object in
      guard found.count < count, size < bytes, looked < maxExamined else {
        stop = object.key
        return false
      }
      looked += 1
      if isByKey || selection.admits(object) {
        found.append(object)
        if bytes < .max { size += object.valueCount }
      }
      return true
    }
    if let stop { next = stop } else { isFinished = true }
    return found
  }
}
