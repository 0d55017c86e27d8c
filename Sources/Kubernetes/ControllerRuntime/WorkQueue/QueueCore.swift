internal import DequeModule

/// What waits for a worker, by client-go's rules: an item is there once, however often it was added; one that
/// a worker has is given to no other, and comes again afterwards when it was added meanwhile. Time comes in
/// from outside.
///
/// Invariants: `waiting` has each item of `dirty` that isn't in `processing`, once, and no other.
package struct QueueCore<Item: Hashable & Sendable>: Sendable {
  private var waiting = Deque<Item>()
  private var dirty: Set<Item> = []
  private var processing: Set<Item> = []
  private var delayed = DelayHeap<Item>()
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
  package var nextDue: ContinuousClock.Instant? { delayed.next }

  package mutating func add(_ item: Item) {
    guard dirty.insert(item).inserted, !processing.contains(item) else { return }
    waiting.append(item)
  }

  package mutating func add(_ item: Item, after delay: Duration, _ now: ContinuousClock.Instant) {
    if delay <= .zero { add(item) } else { delayed.add(item, at: now + delay) }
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
    while let item = delayed.take(now) { add(item) }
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
