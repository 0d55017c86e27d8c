internal import KubeObject

/// Lets keys with many requests to send take turns, so that the first finish before the later ones begin.
///
/// A key that waits here stays free to be reconciled, so its status is kept current. Without turns, the status of
/// the first of 1,000 new ReplicaSets would wait in the work queue until all the others had created their pods.
///
/// Invariant: `queue` holds exactly the keys of `waiting`, each once. `load` and `holders` sum up `weights`.
struct BulkTurns: Sendable {
  /// No turn begins while plans with so many requests are under way. They keep an API server busy although each
  /// starts slowly, and end within a second or two.
  static let capacity = 600
  /// Small plans count as this many requests, so that they leave task slots for the keys that need no turn.
  private static let minimumWeight = 40
  /// Up to so many namespaces get a turn each, however slow the requests of the others are.
  private static let maxNamespaces = 16
  /// A turn that lasts longer, as behind a slow webhook, no longer holds up others.
  private static let maxDuration = Duration.seconds(5)

  private var queue = FairQueue<String, ObjectKey>()
  private var waiting: Set<ObjectKey> = []
  /// The keys that have been given a turn, and are yet to be reconciled with it.
  private var granted: Set<ObjectKey> = []
  private var weights: [ObjectKey: (weight: Int, until: Duration)] = [:]
  private var load = 0
  /// The number of turns by namespace.
  private var holders: [String: Int] = [:]

  /// When a waiting key may get a turn although no other has ended.
  var deadline: Duration? { queue.isEmpty ? nil : weights.values.lazy.map(\.until).min() }

  /// Whether the key has been given a turn, or could take one without overtaking another.
  func admits(_ key: ObjectKey) -> Bool {
    granted.contains(key) || (queue.count(in: key.namespace) == 0 && hasRoom(for: key.namespace))
  }

  /// Records that the key's plan has this many requests. One or none needs no turn.
  mutating func begin(_ key: ObjectKey, requests: Int, at now: Duration) {
    granted.remove(key)
    end(key)
    if requests > 1 { hold(key, weight: max(requests, Self.minimumWeight), at: now) }
  }

  /// A turn that was given while the plan was under way is kept for the next.
  mutating func end(_ key: ObjectKey) {
    if !weights.isEmpty, !granted.contains(key) { release(key) }
  }

  private mutating func release(_ key: ObjectKey) {
    guard let weight = weights.removeValue(forKey: key)?.weight else { return }
    load -= weight
    holders[key.namespace] = holders[key.namespace].flatMap { $0 > 1 ? $0 - 1 : nil }
  }

  /// A key that waits already keeps its place.
  mutating func wait(_ key: ObjectKey) {
    if !granted.contains(key), waiting.insert(key).inserted { queue.append(key, to: key.namespace) }
  }

  /// Gives the next turn, if there is room. It takes all the room until `begin` tells how much it needs.
  mutating func grant(at now: Duration) -> ObjectKey? {
    guard !queue.isEmpty else { return nil }
    for (key, turn) in weights where turn.until <= now { release(key) }
    guard load < Self.capacity || holders.count < Self.maxNamespaces,
      let key = queue.popFirst(where: { [load, holders] in load < Self.capacity || holders[$0] == nil })
    else { return nil }
    waiting.remove(key)
    end(key)
    granted.insert(key)
    hold(key, weight: Self.capacity, at: now)
    return key
  }

  private func hasRoom(for namespace: String) -> Bool {
    load < Self.capacity || (holders[namespace] == nil && holders.count < Self.maxNamespaces)
  }

  private mutating func hold(_ key: ObjectKey, weight: Int, at now: Duration) {
    weights[key] = (weight, now + Self.maxDuration)
    load += weight
    holders[key.namespace, default: 0] += 1
  }
}
