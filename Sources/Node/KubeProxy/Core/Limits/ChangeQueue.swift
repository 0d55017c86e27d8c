internal import KubeObject

/// The Services that have changed. Namespaces take turns by the work that they have caused, as in start-time fair
/// queueing (Goyal et al., 1996), so a quiet namespace goes ahead of a busy one.
///
/// Invariant: `lines` has exactly the keys of `members`, each once, and no line is empty.
struct ChangeQueue: Sendable {
  private var lines: [String: ArraySlice<ObjectKey>] = [:]
  private(set) var members: Set<ObjectKey> = []
  /// When each namespace has its next turn, in units of work. Those without an entry go first.
  private var turns: [String: Int] = [:]
  private var virtualTime = 0

  var isEmpty: Bool { members.isEmpty }

  mutating func insert(_ key: ObjectKey) {
    if members.insert(key).inserted { lines[key.namespace, default: []].append(key) }
  }

  /// Returns the namespaces that have changes, in the order of their turns.
  mutating func beginRound() -> [String] {
    let order = lines.keys.map { (turn: turns[$0] ?? 0, namespace: $0) }.sorted { $0 < $1 }
    virtualTime = max(order.first?.turn ?? 0, virtualTime)
    turns = turns.filter { $0.value >= virtualTime }
    return order.map(\.namespace)
  }

  mutating func take(from namespace: String) -> ObjectKey? {
    guard let key = lines[namespace]?.popFirst() else { return nil }
    if lines[namespace]?.isEmpty == true { lines[namespace] = nil }
    members.remove(key)
    return key
  }

  mutating func charge(_ work: Int, to namespace: String) {
    turns[namespace] = (turns[namespace] ?? virtualTime) + work
    // Work for which nobody waits is not held against its namespace.
    if isEmpty { turns = [:] }
  }
}
