/// Items by when they are due, the earliest on top. Each item is there once, at its earliest time.
///
/// Invariant: no entry is due before its parent, at `(index - 1) / 2`. An entry whose time isn't that in
/// `due` was overtaken, and counts for nothing.
struct DelayHeap<Item: Hashable & Sendable>: Sendable {
  private var entries: [(at: ContinuousClock.Instant, item: Item)] = []
  private var due: [Item: ContinuousClock.Instant] = [:]

  var next: ContinuousClock.Instant? { entries.first?.at }

  mutating func add(_ item: Item, at time: ContinuousClock.Instant) {
    if let earlier = due[item], earlier <= time { return }
    due[item] = time
    entries.append((time, item))
    var index = entries.count - 1
    while index > 0, entries[index].at < entries[(index - 1) / 2].at {
      entries.swapAt(index, (index - 1) / 2)
      index = (index - 1) / 2
    }
  }

  /// The earliest that is due by then.
  mutating func take(_ now: ContinuousClock.Instant) -> Item? {
    while let first = entries.first, first.at <= now {
      removeFirst()
      if due[first.item] == first.at {
        due[first.item] = nil
        return first.item
      }
    }
    return nil
  }

  private mutating func removeFirst() {
    entries.swapAt(0, entries.count - 1)
    entries.removeLast()
    var index = 0
    while true {
      var least = index
      for child in [2 * index + 1, 2 * index + 2] where child < entries.count {
        if entries[child].at < entries[least].at { least = child }
      }
      guard least != index else { return }
      entries.swapAt(index, least)
      index = least
    }
  }
}
