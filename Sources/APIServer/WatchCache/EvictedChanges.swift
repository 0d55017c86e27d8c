internal import DequeModule

/// What an `EventWindow` remembers of the changes that it had no room to keep for their full time.
///
/// One namespace can fill the window in a second. A watch may still resume from before that, and reads the evicted
/// changes from the store. For example, `busy` writes revisions 11 to 90, and the window evicts those up to 70. A
/// watch of all namespaces from 10 reads 11 to 70 from the store. One of `quiet` skips them without a read.
struct EvictedChanges: Sendable {
  /// The length of the resource's prefix in a key.
  private let prefixCount: Int
  /// One for each second in which evicted changes were made: the revision before them, and when they expire.
  private(set) var spans = Deque<(after: Int64, expiry: Int)>()
  /// The last evicted revision of each partition. It covers the revisions after `trackedFloor`.
  private(set) var latest: [[UInt8]: Int64] = [:]
  /// The same for each value of the indexed field, such as a pod's node. Nil stands for objects without a known one.
  private(set) var latestByField: [[UInt8]?: Int64] = [:]
  private(set) var trackedFloor: Int64
  private var hasExpired = false

  init(after floor: Int64, prefixCount: Int) {
    trackedFloor = floor
    self.prefixCount = prefixCount
  }

  /// The oldest revision from which a watch may resume, or nil if nothing was evicted early.
  var floor: Int64? { spans.first?.after }
  var nextExpiry: Int? { spans.first?.expiry }

  /// Returns the namespace of a key, or its name if it has none. It is empty for the whole resource.
  func partition(of key: [UInt8]) -> [UInt8] {
    Array(key.dropFirst(prefixCount).prefix { $0 != UInt8(ascii: "/") })
  }

  /// Records each change that leaves the window, which until now began after `floor`.
  mutating func record(_ change: Change, after floor: Int64, expiry: Int, now: Int) {
    guard expiry > now else {
      (trackedFloor, hasExpired) = (max(trackedFloor, change.revision), true)
      return
    }
    if spans.last?.expiry != expiry { spans.append((floor, expiry)) }
    // A window that was extended backwards evicts older revisions again.
    let partition = partition(of: change.key)
    latest[partition] = max(latest[partition] ?? 0, change.revision)
    for case let object? in [change.object, change.previous] {
      latestByField[object.fieldValue] = max(latestByField[object.fieldValue] ?? 0, change.revision)
    }
  }

  /// Admits all that the store still has from before the cache was loaded, unless that is known to be old.
  mutating func includeEarlierHistory(expiry: Int) {
    if !hasExpired, floor != 0 { spans.prepend((0, expiry)) }
  }

  mutating func expire(now: Int, windowFloor: Int64) {
    guard let next = nextExpiry, next <= now else { return }
    while let first = spans.first, first.expiry <= now { spans.removeFirst() }
    hasExpired = true
    trackedFloor = max(trackedFloor, floor ?? windowFloor)
    latest = latest.filter { $0.value > trackedFloor }
    latestByField = latestByField.filter { $0.value > trackedFloor }
  }

  /// Whether a change after `revision` that is in the selection may have been evicted.
  func mayConcern(_ selection: Selection, after revision: Int64) -> Bool {
    if revision < trackedFloor { return true }
    if let field = selection.field, max(latestByField[field] ?? 0, latestByField[nil] ?? 0) <= revision {
      return false
    }
    let partition = partition(of: selection.prefix)
    return partition.isEmpty || latest[partition, default: 0] > revision
  }
}
