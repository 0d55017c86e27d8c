internal import DequeModule
internal import Primitives

/// The latest changes in the order of their revisions, as many as the limits allow. Old versions of objects
/// live on here only, so these are what its size in bytes is about.
///
/// Invariant: `bytes` is the cost of all entries, and none of them is older than `floor`.
package struct EventWindow: Sendable {
  private struct Entry: Sendable {
    var change: Change
    var second: Int32

    var cost: Int { 48 + (change.previous?.footprint ?? 0) }
  }

  /// Changes after a revision that may concern one watcher.
  struct Slice {
    var changes: [Change] = []
    /// How far it reaches.
    var revision: Int64
    /// Whether that is the window's end.
    var isLast = false
  }

  /// A slice ends after so many bytes of objects.
  private static let sliceBytes = 64 << 10

  private let limits: CacheLimits
  private var entries = Deque<Entry>()
  private(set) var peakCount = 0
  /// Every change after this revision is here.
  package private(set) var floor: Int64
  package private(set) var bytes = 0
  private(set) var evicted: EvictedChanges

  init(after floor: Int64, prefixCount: Int, _ limits: CacheLimits) {
    evicted = EvictedChanges(after: floor, prefixCount: prefixCount)
    self.floor = floor
    self.limits = limits
  }

  package var count: Int { entries.count }

  /// The oldest revision from which a watch can resume.
  ///
  /// One that selects by the indexed field gets no replay from before the cache was loaded. After a restart, thousands
  /// of kubelets would each read the changes of all pods from the store, whereas listing their own is cheap.
  func floor(resuming selection: Selection) -> Int64 {
    min(max(evicted.floor ?? floor, selection.field == nil ? 0 : evicted.trackedFloor), floor)
  }

  /// Call this if the changes from before the cache was loaded are too many for `prepend`.
  mutating func includeEarlierHistory(now: Int) {
    evicted.includeEarlierHistory(expiry: now + limits.windowSeconds)
  }

  mutating func append(_ change: Change, now: Int) {
    let entry = Entry(change: change, second: Int32(truncatingIfNeeded: now))
    entries.append(entry)
    bytes += entry.cost
  }

  /// Puts what happened after `start` and up to the floor before all that is there.
  mutating func prepend(_ older: [Change], after start: Int64, now: Int) {
    let older = older.map { Entry(change: $0, second: Int32(truncatingIfNeeded: now)) }
    entries.prepend(contentsOf: older)
    bytes += older.reduce(0) { $0 + $1.cost }
    floor = start
  }

  /// Evicts the changes that exceed the limits of size or age. The changes of one revision are evicted
  /// together.
  mutating func trim(now: Int, storedBytes: Int) {
    peakCount = max(peakCount, entries.count)
    defer {
      entries.shrinkIfSparse(peakCount: &peakCount)
      assert(entries.isEmpty == (bytes == 0), "the window's size is wrong")
      assert(
        entries.first?.change.revision ?? floor >= floor, "the window has a change from before its floor")
    }
    evicted.expire(now: now, windowFloor: floor)
    let most = max(limits.windowBytes, storedBytes / 12)
    while let first = entries.first {
      let isTooMuch = entries.count > limits.windowEvents || bytes > most
      guard isTooMuch || (isMoreThanQuiet && now - Int(first.second) >= limits.windowSeconds) else { return }
      let revision = first.change.revision
      while let next = entries.first, next.change.revision == revision {
        entries.removeFirst()
        bytes -= next.cost
        evicted.record(next.change, after: floor, expiry: Int(next.second) + limits.windowSeconds, now: now)
      }
      floor = revision
    }
  }

  /// The second at which `trim` will have something to do, if nothing happens before; nil: none.
  var nextTrim: Int? {
    evicted.nextExpiry
      ?? (isMoreThanQuiet ? entries.first.map { Int($0.second) + limits.windowSeconds } : nil)
  }

  private var isMoreThanQuiet: Bool { entries.count > limits.quietEvents || bytes > limits.quietBytes }

  /// nil where changes after `revision` are gone.
  func slice(after revision: Int64, for selection: Selection) -> Slice? {
    guard revision >= floor else { return nil }
    var slice = Slice(revision: revision)
    let start = index(after: revision)
    var index = start
    var size = 0
    while index < entries.count {
      let change = entries[index].change
      let isFull = index - start >= limits.sliceChanges || size >= Self.sliceBytes
      if isFull, change.revision != slice.revision { return slice }
      if selection.mayConcern(change) {
        slice.changes.append(change)
        size += (change.object ?? change.previous)?.valueCount ?? 0
      }
      slice.revision = change.revision
      index += 1
    }
    slice.isLast = true
    return slice
  }

  /// All changes after `revision`; nil where some are gone, or they are more than `most`.
  func changes(after revision: Int64, atMost most: Int) -> [Change]? {
    let start = index(after: revision)
    guard revision >= floor, entries.count - start <= most else { return nil }
    return entries[start...].map(\.change)
  }

  private func index(after revision: Int64) -> Int {
    entries.partitioningIndex { $0.change.revision > revision }
  }
}
