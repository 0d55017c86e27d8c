internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// Checks at each write that what cannot be undone had silence in the Lease too, and somewhere better to go.
/// `SilenceWorld` checks the silence of the pings.
struct LivenessRuleCheck {
  static let evictionDelay = Duration.seconds(2)
  /// An eviction may be in flight when its node returns.
  private static let maxFlightTime = Duration.seconds(10)

  /// For each labeled node, when it got the label or last renewed its Lease.
  private var lastChances: [String: Duration] = [:]
  /// The nodes that have let a second pass under their present label without a renewal.
  private var lapsed: Set<String> = []
  private var lostSince: [String: Duration] = [:]
  /// When each node had last been lost for `evictionDelay` without a break.
  private var abandonedAt: [String: Duration] = [:]

  mutating func check(_ change: ObjectWrite, at now: Duration) -> (Invariant, String)? {
    lapsed.formUnion(lastChances.filter { now - $0.value >= .seconds(1) }.keys)
    for (name, since) in lostSince where now - since >= Self.evictionDelay { abandonedAt[name] = now }
    if let lease = change.views(Lease.self)?.new, lastChances[lease.name] != nil {
      lastChances[lease.name] = now
    }
    if let node = change.views(Node.self)?.new {
      let (name, label) = (node.name, node.labels[SilenceWorld.label])
      lastChances[name] = label == nil ? nil : lastChances[name] ?? now
      lostSince[name] = label == "lost" ? lostSince[name] ?? now : nil
      if label == nil { lapsed.remove(name) }
      if label == "lost", !lapsed.contains(name) {
        return (.proofOfLife, "\(name) is lost, although it renews its Lease")
      }
    }
    guard let (old, new) = change.views(Pod.self), let old, !old.isDeleting, new?.isDeleting == true else {
      return nil
    }
    guard old.controller?.name == "movable" else {
      return (.earlyEviction, "pod \(old.name) was evicted, although no replacement can run")
    }
    if let time = abandonedAt[old.spec.nodeName], now - time <= Self.maxFlightTime { return nil }
    return (.earlyEviction, "pod \(old.name) was evicted from a node that was not lost for long enough")
  }
}
