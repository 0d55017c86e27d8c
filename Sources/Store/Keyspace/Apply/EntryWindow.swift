internal import Bytes

/// A few entries of a batch that are looked at ahead of their turn, so that their keys can be prefetched together.
struct EntryWindow {
  private var places = 0..<0
  private var puts: [PlainPut?] = []

  func contains(_ place: Int) -> Bool { places.contains(place) }

  /// The entry at `place` in the batch, if it is a plain put and `fill` was to take those.
  subscript(place: Int) -> PlainPut? { puts[place - places.lowerBound] }

  /// Moves on to the entries from `start` on, and returns the hashes of the keys that are worth prefetching.
  mutating func fill(from start: Int, of entries: [CommittedEntry], takesPlainPuts: Bool) -> PrefetchWindow {
    places = start..<min(start + PrefetchWindow.capacity, entries.count)
    puts.removeAll(keepingCapacity: true)
    var hashes = PrefetchWindow()
    for entry in entries[places] {
      let put = takesPlainPuts ? PlainPut(entry.payload, from: entry.start) : nil
      puts.append(put)
      guard places.count > 1 else { break }
      if let put {
        hashes.append(put.hash)
      } else if let key = entry.payload.firstKey(ofCommandAt: entry.start) {
        hashes.append(entry.payload.hash(ofKey: key))
      }
    }
    return hashes
  }
}
