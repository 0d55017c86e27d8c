internal import KubeObject
internal import Timing

/// The work queue of one controller. It merges duplicates and hands a key out only once until it is done.
/// Namespaces take turns.
///
/// Invariant: `ready` holds exactly the keys of `addedAt` that are not `taken`, each once.
struct KeyQueue: Sendable {
  /// Upstream waits up to 1,000 seconds, which is long for a user who has just raised a quota.
  private static let backoff = Backoff(initial: .milliseconds(5), maximum: .seconds(60))

  private var ready = FairQueue<String, ObjectKey>()
  private var addedAt: [ObjectKey: Duration] = [:]
  private var taken: Set<ObjectKey> = []
  /// A timer that differs from `dueAt` was replaced by an earlier one.
  private var timers = TimerQueue<ObjectKey>()
  private var dueAt: [ObjectKey: Duration] = [:]
  private var failures: [ObjectKey: Int] = [:]
  private(set) var addCount = 0
  private(set) var retryCount = 0

  var depth: Int { addedAt.count }
  var nextTimer: Duration? { timers.nextDeadline }

  func hasReadyKey(for slots: NamespaceSlots) -> Bool {
    !ready.isEmpty && !slots.isExhausted && ready.containsFlow { slots.admits($0) }
  }

  mutating func add(_ key: ObjectKey, at now: Duration) {
    guard addedAt[key] == nil else { return }
    addedAt[key] = now
    addCount += 1
    if !taken.contains(key) { ready.append(key, to: key.namespace) }
  }

  /// A key has one timer, the earliest.
  mutating func add(_ key: ObjectKey, after delay: Duration, at now: Duration) {
    guard delay > .zero else { return add(key, at: now) }
    // A delay may come from an object, and must not overflow the clock.
    let due = now + min(delay, .seconds(1 << 32))
    if let earlier = dueAt[key], earlier <= due { return }
    dueAt[key] = due
    timers.insert(key, at: due)
  }

  /// Adds the key after a delay that doubles with each failure in a row, and returns their number.
  mutating func retry(_ key: ObjectKey, at now: Duration) -> Int {
    let count = failures[key, default: 0] + 1
    failures[key] = count
    retryCount += 1
    add(key, after: Self.backoff.delay(afterFailures: count), at: now)
    return count
  }

  func hasFailed(_ key: ObjectKey) -> Bool { failures[key] != nil }

  mutating func forgetFailures(of key: ObjectKey) { failures[key] = nil }

  /// Adds the keys that are due. Those with the same deadline are added in the order of the keys.
  mutating func fireTimers(at now: Duration) {
    var due: [(deadline: Duration, value: ObjectKey)] = []
    while let timer = timers.popDue(at: now) { due.append(timer) }
    due.sort { $0.deadline == $1.deadline ? $0.value < $1.value : $0.deadline < $1.deadline }
    for (deadline, key) in due where dueAt[key] == deadline {
      dueAt[key] = nil
      add(key, at: now)
    }
  }

  mutating func take(for slots: NamespaceSlots) -> (key: ObjectKey, addedAt: Duration)? {
    guard let key = ready.popFirst(where: slots.admits), let time = addedAt.removeValue(forKey: key) else {
      return nil
    }
    taken.insert(key)
    return (key, time)
  }

  /// A key that was added while it was taken becomes ready.
  mutating func done(_ key: ObjectKey) {
    precondition(taken.remove(key) != nil, "a key is done that was not taken")
    if addedAt[key] != nil { ready.append(key, to: key.namespace) }
  }

  /// Drops all keys, and keeps the counters.
  mutating func clear() {
    let counts = (addCount, retryCount)
    self = KeyQueue()
    (addCount, retryCount) = counts
  }
}
