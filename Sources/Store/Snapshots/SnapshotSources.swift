import EtcdClient
import MemberHealth

/// The order in which members are asked for a snapshot: the ready ones as given, then those that are not ready, and
/// last those that give no status, because a frozen one takes longest to give up.
struct SnapshotSources {
  private var unasked: ArraySlice<Endpoint>
  private var unready: [(endpoint: Endpoint, problem: String?)] = []
  private var silent: [(endpoint: Endpoint, problem: String?)] = []

  init(_ endpoints: [Endpoint]) {
    unasked = endpoints[...]
  }

  /// Asks no further than the first ready member. `problem` is nil for such a one.
  mutating func next(asking readiness: (Endpoint) async -> Readiness?) async -> (
    endpoint: Endpoint, problem: String?
  )? {
    while let endpoint = unasked.popFirst() {
      guard let found = await readiness(endpoint) else {
        silent.append((endpoint, "has given no status"))
        continue
      }
      if found.isReady { return (endpoint, nil) }
      unready.append((endpoint, "is not ready: \(found.summary)"))
    }
    if !unready.isEmpty { return unready.removeFirst() }
    return silent.isEmpty ? nil : silent.removeFirst()
  }
}
