import HeapModule
import KubeObject

/// The pods that wait for an attempt, by priority. Within a priority namespaces take turns, each with its pods
/// in the order of their arrival.
///
/// An unschedulable pod stays here until a change that can help it. It then waits out its back-off, unless the
/// scheduler has nothing else to do (KEP-5142).
struct SchedulingQueue: Sendable {
  private enum Place: Equatable {
    case active
    case backingOff
    case unschedulable(until: ClusterChanges)
  }

  private struct Entry {
    var turn: Turn
    var place: Place
    var backoffEnd: Duration
  }

  /// A heap keeps a turn after its pod has moved on. It counts only while the pod's entry has its ticket.
  private struct Turn: Comparable {
    var priority: Int
    var ticket: Int
    var key: ObjectKey

    static func == (one: Turn, other: Turn) -> Bool { one.ticket == other.ticket }

    static func < (one: Turn, other: Turn) -> Bool {
      one.priority != other.priority ? one.priority > other.priority : one.ticket < other.ticket
    }
  }

  /// Invariant: `order` has one turn for each of `lanes`, none of which is empty.
  private struct ActivePods {
    private struct Lane: Hashable {
      var priority: Int
      var namespace: String
    }

    private var lanes: [Lane: Heap<Turn>] = [:]
    private var order = Heap<Turn>()
    private var lastTicket = 0

    mutating func insert(_ turn: Turn) {
      let lane = Lane(priority: turn.priority, namespace: turn.key.namespace)
      if lanes[lane] == nil { queueLane(of: turn) }
      lanes[lane, default: Heap()].insert(turn)
    }

    mutating func popMin() -> Turn? {
      guard let next = order.popMin() else { return nil }
      let lane = Lane(priority: next.priority, namespace: next.key.namespace)
      let turn = lanes[lane]?.popMin()
      if lanes[lane]?.isEmpty == true { lanes[lane] = nil } else { queueLane(of: next) }
      return turn
    }

    private mutating func queueLane(of turn: Turn) {
      lastTicket += 1
      order.insert(Turn(priority: turn.priority, ticket: lastTicket, key: turn.key))
    }
  }

  private struct BackoffEntry: Comparable {
    var end: Duration
    var turn: Turn

    static func < (one: BackoffEntry, other: BackoffEntry) -> Bool {
      (one.end, one.turn) < (other.end, other.turn)
    }
  }

  /// Attempts during a back-off are limited, so that a busy cluster does not keep the scheduler busy with pods
  /// that fail again and again.
  private static let earlyInterval = Duration.milliseconds(2)
  private static let earlyBurst = 100

  private var entries: [ObjectKey: Entry] = [:]
  private var active = ActivePods()
  private var backoffs = Heap<BackoffEntry>()
  private var early = Heap<Turn>()
  private var unschedulable: [ClusterChanges: Set<ObjectKey>] = [:]
  /// By namespace: when each paused search for devices goes on.
  private var pausedSearches: [String: [ObjectKey: Duration]] = [:]
  private var nextTicket = 0
  private var nextEarlyAttempt = Duration.zero

  private(set) var activeCount = 0
  private(set) var backoffCount = 0
  /// Counts the changes that can alter which devices a node has free.
  private(set) var deviceChanges = 0
  var unschedulableCount: Int { entries.count - activeCount - backoffCount }

  /// The uptime from which `pop` may return a pod.
  var deadline: Duration? {
    if activeCount > 0 { return .zero }
    guard backoffCount > 0, let end = backoffs.min?.end else { return nil }
    return early.isEmpty ? end : min(end, nextEarlyAttempt)
  }

  mutating func add(_ key: ObjectKey, priority: Int) {
    move(newEntry(key, priority: priority, backoffEnd: .zero), to: .active)
  }

  /// Adds a pod after an error. It waits for its whole back-off.
  mutating func add(_ key: ObjectKey, priority: Int, notBefore end: Duration) {
    move(newEntry(key, priority: priority, backoffEnd: end), to: .backingOff)
  }

  /// Adds a pod whose search for devices has used up a turn. Such pods of one namespace return at least `spacing`
  /// apart, so that their number does not raise the namespace's share of the scheduler's time.
  mutating func addPausedSearch(_ key: ObjectKey, priority: Int, notBefore end: Duration, spacing: Duration) {
    let end = pausedSearches[key.namespace]?.values.max().map { max(end, $0 + spacing) } ?? end
    add(key, priority: priority, notBefore: end)
    pausedSearches[key.namespace, default: [:]][key] = end
  }

  mutating func park(_ key: ObjectKey, priority: Int, until changes: ClusterChanges, backoffEnd: Duration) {
    move(newEntry(key, priority: priority, backoffEnd: backoffEnd), to: .unschedulable(until: changes))
  }

  mutating func remove(_ key: ObjectKey) {
    switch entries.removeValue(forKey: key)?.place {
    case .active:
      activeCount -= 1
      if activeCount == 0 { active = ActivePods() }
    case .backingOff:
      backoffCount -= 1
      pausedSearches[key.namespace]?[key] = nil
      if pausedSearches[key.namespace]?.isEmpty == true { pausedSearches[key.namespace] = nil }
      if backoffCount == 0 { (backoffs, early) = (Heap(), Heap()) }
    case .unschedulable(let changes): unschedulable.remove(key, at: changes)
    case nil: break
    }
    if entries.isEmpty, entries.capacity > 1024 { entries = [:] }
  }

  mutating func wake(after changes: ClusterChanges) {
    if !changes.isDisjoint(with: [.node, .devices]) { deviceChanges += 1 }
    for (awaited, keys) in unschedulable where !awaited.isDisjoint(with: changes) {
      unschedulable[awaited] = nil
      for key in keys {
        guard let entry = entries[key] else { preconditionFailure("a parked pod has no entry") }
        move(entry, to: .backingOff)
        early.insert(entry.turn)
      }
    }
    if early.count > 2 * backoffCount + 1024 {
      early = Heap(early.unordered.filter { isIn(.backingOff, $0) })
    }
  }

  mutating func pop(at uptime: Duration) -> ObjectKey? {
    while let backoff = backoffs.min, backoff.end <= uptime {
      backoffs.removeMin()
      if isIn(.backingOff, backoff.turn), let entry = entries[backoff.turn.key] { move(entry, to: .active) }
    }
    while let turn = active.popMin() {
      guard isIn(.active, turn) else { continue }
      remove(turn.key)
      return turn.key
    }
    while nextEarlyAttempt <= uptime, let turn = early.popMin() {
      guard isIn(.backingOff, turn) else { continue }
      nextEarlyAttempt =
        max(nextEarlyAttempt, uptime - Self.earlyInterval * Self.earlyBurst) + Self.earlyInterval
      remove(turn.key)
      return turn.key
    }
    return nil
  }

  private func isIn(_ place: Place, _ turn: Turn) -> Bool {
    entries[turn.key].map { $0.turn == turn && $0.place == place } ?? false
  }

  private mutating func newEntry(_ key: ObjectKey, priority: Int, backoffEnd: Duration) -> Entry {
    nextTicket += 1
    return Entry(
      turn: Turn(priority: priority, ticket: nextTicket, key: key), place: .active, backoffEnd: backoffEnd)
  }

  private mutating func move(_ entry: Entry, to place: Place) {
    remove(entry.turn.key)
    entries[entry.turn.key] = Entry(turn: entry.turn, place: place, backoffEnd: entry.backoffEnd)
    switch place {
    case .active:
      activeCount += 1
      active.insert(entry.turn)
    case .backingOff:
      backoffCount += 1
      backoffs.insert(BackoffEntry(end: entry.backoffEnd, turn: entry.turn))
    case .unschedulable(let changes): unschedulable[changes, default: []].insert(entry.turn.key)
    }
  }
}
