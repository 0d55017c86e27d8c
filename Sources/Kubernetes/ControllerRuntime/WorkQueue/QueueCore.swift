internal import DequeModule
internal import HeapModule
package import KubeClient

/// What waits for a worker, by client-go's rules: an item is there once, however often it was added; one that
/// a worker has is given to no other, and comes again afterwards when it was added meanwhile. Time comes in
/// from outside.
///
/// Invariants: `waiting` has each item of `dirty` that isn't in `processing`, once, and no other.
package struct QueueCore<Item: Hashable & Sendable>: Sendable {
  private struct Delayed: Comparable {
    let due: ContinuousClock.Instant
    let item: Item

    static func < (one: Self, other: Self) -> Bool { one.due < other.due }
    static func == (one: Self, other: Self) -> Bool { one.due == other.due }
  }

  private var waiting = Deque<Item>()
  private var dirty: Set<Item> = []
  private var processing: Set<Item> = []
  private var delayed = Heap<Delayed>()
  /// The earliest time of each delayed item. An entry of `delayed` with another time is superseded.
  private var dueTimes: [Item: ContinuousClock.Instant] = [:]
  private var failures: [Item: Int] = [:]
  private var bucket: TokenBucket
  private let shortest: Duration
  private let longest: Duration

  /// An item that fails waits from `shortest` on, twice as long after each failure; together they come back
  /// as the bucket allows.
  package init(
    shortest: Duration = .milliseconds(5), longest: Duration = .seconds(1000),
    bucket: TokenBucket = TokenBucket(rate: 10, burst: 100)
  ) {
    self.shortest = shortest
    self.longest = longest
    self.bucket = bucket
  }

  package var count: Int { waiting.count }
  /// When the next delayed item is due.
  package var nextDue: ContinuousClock.Instant? { delayed.min?.due }

  package mutating func add(_ item: Item) {
    guard dirty.insert(item).inserted, !processing.contains(item) else { return }
    waiting.append(item)
  }

  package mutating func add(_ item: Item, after delay: Duration, _ now: ContinuousClock.Instant) {
    guard delay > .zero else { return add(item) }
    let due = now + delay
    if let earlier = dueTimes[item], earlier <= due { return }
    dueTimes[item] = due
    delayed.insert(Delayed(due: due, item: item))
  }

  package mutating func addAfterFailure(_ item: Item, _ now: ContinuousClock.Instant) {
    let count = failures[item, default: 0]
    failures[item] = count + 1
    let own = min(shortest * (1 << min(count, 30)), longest)
    add(item, after: max(own, bucket.reserve(now)), now)
  }

  /// The item did well: its next failure is its first.
  package mutating func forget(_ item: Item) { failures[item] = nil }
  package func failures(of item: Item) -> Int { failures[item, default: 0] }

  /// Gives an item to a worker, who calls `finish` with it.
  package mutating func take(_ now: ContinuousClock.Instant) -> Item? {
    while let next = delayed.min, next.due <= now {
      _ = delayed.popMin()
      guard dueTimes[next.item] == next.due else { continue }
      dueTimes[next.item] = nil
      add(next.item)
    }
    guard let item = waiting.popFirst() else { return nil }
    dirty.remove(item)
    processing.insert(item)
    return item
  }

  package mutating func finish(_ item: Item) {
    processing.remove(item)
    if dirty.contains(item) { waiting.append(item) }
  }
}
