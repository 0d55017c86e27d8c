internal import Bytes
internal import Primitives

/// Says who watches whom: each node the two before it and the two after it. So a node's work does not grow with the
/// cluster, and one that joins or leaves affects only four others.
///
/// The order is that of a hash, because nodes with similar names tend to share a rack.
///
/// Invariant: `places` is sorted and has no name twice, so being neighbors is mutual.
package struct NeighborRing: Sendable {
  private typealias Place = (hash: UInt64, name: String)

  static let maxNeighbors = 4

  private var places: [Place] = []

  package var count: Int { places.count }

  mutating func set(_ name: String, isMember: Bool) {
    let (place, index, isPresent) = find(name)
    if isMember, !isPresent { places.insert(place, at: index) }
    if !isMember, isPresent { places.remove(at: index) }
    assert(find(name).isPresent == isMember, "the ring is out of order, or has a name twice")
  }

  /// Sorted. Empty for a node that is no member, and with fewer than three members, where no two could agree.
  package func neighbors(of name: String) -> [String] {
    let (_, index, isPresent) = find(name)
    guard isPresent, count >= 3 else { return [] }
    return Set([-2, -1, 1, 2].map { places[(index + $0 + count) % count].name }).sorted()
  }

  /// The members on either side of the place of a node that has left the ring.
  func members(around name: String) -> [String] {
    guard count > 0 else { return [] }
    let index = find(name).index
    return [places[(index + count - 1) % count].name, places[index % count].name]
  }

  /// All other members, in the order in which they follow this one.
  func members(after name: String) -> some Collection<String> {
    let index = find(name).index
    return places.indices.dropFirst().lazy.map { places[(index + $0) % count].name }
  }

  private func find(_ name: String) -> (Place, index: Int, isPresent: Bool) {
    let place: Place = (SplitMix64.mixed(FNV1a.hash64(name.utf8)), name)
    let index = places.partitioningIndex { $0 >= place }
    return (place, index, index < count && places[index].name == name)
  }
}
