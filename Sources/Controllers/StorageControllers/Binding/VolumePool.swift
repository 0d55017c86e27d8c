internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Primitives

/// The available volumes of each class, in the order in which claims should take them: those with the fewest
/// access modes first, and of those the smallest.
struct VolumePool: Sendable {
  fileprivate struct Entry: Comparable {
    var modeCount: Int
    var capacity: Quantity
    var name: String
    /// The number of insertions into the pool before this one.
    var serial = 0

    init(_ volume: PersistentVolume) {
      modeCount = Set(volume.spec.accessModes).count
      capacity = volume.storageCapacity
      name = volume.name
    }

    static func == (one: Entry, other: Entry) -> Bool {
      (one.modeCount, one.capacity, one.name) == (other.modeCount, other.capacity, other.name)
    }

    static func < (one: Entry, other: Entry) -> Bool {
      (one.modeCount, one.capacity, one.name) < (other.modeCount, other.capacity, other.name)
    }
  }

  /// How far one claim has got, so that it is compared with each volume once, and with only so many at a time.
  struct Search: Sendable {
    /// The volumes with a lower serial do not fit.
    fileprivate var rejectedBefore = 0
    /// The unfinished walk through the pool: where it goes on, and `insertions` when it began.
    fileprivate var walk: (next: Entry, began: Int)?
  }

  enum Finding: Equatable {
    case volume(String)
    /// The limit of comparisons was reached first.
    case unfinished
    /// With `isOutdated`, volumes have arrived during the walk, and it may have missed them.
    case nothing(isOutdated: Bool)
  }

  private var insertions = 0
  /// Each list is sorted, and none is empty.
  private var classes: [String: [Entry]] = [:]

  static func isAvailable(_ volume: PersistentVolume) -> Bool {
    volume.spec.claimRef == nil && volume.status.phase == VolumePhase.available && !volume.isDeleting
  }

  mutating func insert(_ volume: PersistentVolume) {
    remove(volume)
    let className = volume.className
    var entry = Entry(volume)
    entry.serial = insertions
    insertions += 1
    let index = position(of: entry, in: className).index
    classes[className, default: []].insert(entry, at: index)
  }

  mutating func remove(_ volume: PersistentVolume) {
    let className = volume.className
    let (index, isPresent) = position(of: Entry(volume), in: className)
    guard isPresent else { return }
    classes[className]?.remove(at: index)
    if classes[className]?.isEmpty == true { classes[className] = nil }
  }

  /// Looks for the first volume of the class that is large enough and is accepted. It calls `accepts` at most
  /// `limit` times.
  func advance(
    _ search: inout Search, in className: String, atLeast size: Quantity, limit: Int,
    accepts: (String) -> Bool
  ) -> Finding {
    let start = search.walk.map { position(of: $0.next, in: className).index } ?? 0
    let began = search.walk?.began ?? insertions
    var remaining = limit
    for entry in (classes[className] ?? [])[start...]
    where entry.serial >= search.rejectedBefore && entry.capacity >= size {
      guard remaining > 0 else {
        search.walk = (entry, began)
        return .unfinished
      }
      remaining -= 1
      if accepts(entry.name) { return .volume(entry.name) }
    }
    search = Search(rejectedBefore: began)
    return .nothing(isOutdated: began < insertions)
  }

  private func position(of entry: Entry, in className: String) -> (index: Int, isPresent: Bool) {
    let entries = classes[className] ?? []
    let index = entries.partitioningIndex { $0 >= entry }
    return (index, index < entries.count && entries[index] == entry)
  }
}
