internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The available volumes of each class, in the order in which claims should take them: those with the fewest
/// access modes first, and of those the smallest.
struct VolumePool: Sendable {
  private struct Entry: Comparable {
    var modeCount: Int
    var capacity: Quantity
    var name: String

    init(_ volume: PersistentVolume) {
      modeCount = Set(volume.spec.accessModes).count
      capacity = volume.storageCapacity
      name = volume.name
    }

    static func < (one: Entry, other: Entry) -> Bool {
      (one.modeCount, one.capacity, one.name) < (other.modeCount, other.capacity, other.name)
    }
  }

  /// Each list is sorted, and none is empty.
  private var classes: [String: [Entry]] = [:]

  static func isAvailable(_ volume: PersistentVolume) -> Bool {
    volume.spec.claimRef == nil && volume.status.phase == VolumePhase.available && !volume.isDeleting
  }

  mutating func insert(_ volume: PersistentVolume) {
    let (entry, className) = (Entry(volume), volume.className)
    let (index, isPresent) = position(of: entry, in: className)
    if !isPresent { classes[className, default: []].insert(entry, at: index) }
  }

  mutating func remove(_ volume: PersistentVolume) {
    let className = volume.className
    let (index, isPresent) = position(of: Entry(volume), in: className)
    guard isPresent else { return }
    classes[className]?.remove(at: index)
    if classes[className]?.isEmpty == true { classes[className] = nil }
  }

  /// Returns the name of the first volume of the class that is large enough and is accepted.
  func first(in className: String, atLeast size: Quantity, where accepts: (String) -> Bool) -> String? {
    classes[className]?.first { $0.capacity >= size && accepts($0.name) }?.name
  }

  private func position(of entry: Entry, in className: String) -> (index: Int, isPresent: Bool) {
    let entries = classes[className] ?? []
    var (low, high) = (0, entries.count)
    while low < high {
      let middle = (low + high) / 2
      if entries[middle] < entry { low = middle + 1 } else { high = middle }
    }
    return (low, low < entries.count && entries[low] == entry)
  }
}
