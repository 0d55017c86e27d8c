internal import DequeModule
internal import HeapModule
internal import KubeObject

/// The work queue of one controller. It merges duplicates and hands a key out only once until it is done.
///
/// Invariant: `ready` holds exactly the keys of `addedAt` that are not `taken`, each once.
struct KeyQueue: Sendable {
  private struct Timer: Comparable, Sendable {
    var at: Duration
    var key: ObjectKey

    static func < (one: Timer, other: Timer) -> Bool {
      one.at == other.at ? one.key < other.key : one.at < other.at
    }
  }

  private static let firstBackoff = Duration.milliseconds(5)
  /// Upstream waits up to 1,000 seconds, which is long for a user who has just raised a quota.
  private static let maxBackoff = Duration.seconds(60)

  private var ready = Deque<ObjectKey>()
  private var addedAt: [ObjectKey: Duration] = [:]
  private var taken: Set<ObjectKey> = []
  /// A timer that differs from `dueAt` was replaced by an earlier one.
  private var timers = Heap<Timer>()
  private var dueAt: [ObjectKey: Duration] = [:]
  private var failures: [ObjectKey: Int] = [:]
  private(set) var addCount = 0
  private(set) var retryCount = 0

  var depth: Int { addedAt.count }
  var hasReadyKey: Bool { !ready.isEmpty }
  var nextTimer: Duration? { timers.min?.at }

  mutating func add(_ key: ObjectKey, at now: Duration) {
    guard addedAt[key] == nil else { return }
    addedAt[key] = now
    addCount += 1
    if !taken.contains(key) { ready.append(key) }
  }

  /// A key has one timer, the earliest.
  mutating func add(_ key: ObjectKey, after delay: Duration, at now: Duration) {
    guard delay > .zero else { return add(key, at: now) }
    // A delay may come from an object, and must not overflow the clock.
    let due = now + min(delay, .seconds(1 << 32))
    if let earlier = dueAt[key], earlier <= due { return }
    dueAt[key] = due
    timers.insert(Timer(at: due, key: key))
  }

  /// Adds the key after a delay that doubles with each failure in a row, and returns their number.
  mutating func retry(_ key: ObjectKey, at now: Duration) -> Int {
    let count = failures[key, default: 0]
    failures[key] = count + 1
    retryCount += 1
    add(key, after: min(Self.firstBackoff * (1 << min(count, 20)), Self.maxBackoff), at: now)
    return count + 1
  }

  mutating func forgetFailures(of key: ObjectKey) { failures[key] = nil }

  mutating func fireTimers(at now: Duration) {
    while let timer = timers.min, timer.at <= now {
      _ = timers.popMin()
      guard dueAt[timer.key] == timer.at else { continue }
      dueAt[timer.key] = nil
      add(timer.key, at: now)
    }
  }

  mutating func take() -> (key: ObjectKey, addedAt: Duration)? {
    guard let key = ready.popFirst(), let time = addedAt.removeValue(forKey: key) else { return nil }
    taken.insert(key)
    return (key, time)
  }

  /// A key that was added while it was taken becomes ready.
  mutating func done(_ key: ObjectKey) {
    precondition(taken.remove(key) != nil, "a key is done that was not taken")
    if addedAt[key] != nil { ready.append(key) }
  }

  /// Drops all keys, and keeps the counters.
  mutating func clear() {
    let counts = (addCount, retryCount)
    self = KeyQueue()
    (addCount, retryCount) = counts
  }
}
