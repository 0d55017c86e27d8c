internal import KubeObject

/// Pairs pods that were lost or evicted with their replacements.
///
/// Kubernetes never moves a pod, and does not record which one replaces which. The next pod of the same
/// controller that is bound counts as the replacement.
struct MoveTracker: Sendable {
  /// The pods that can replace each other.
  private struct Group: Hashable, Sendable {
    let ownerUID: String
    /// A pod of a StatefulSet is replaced only by one of the same name.
    let name: String?

    init?(of pod: PodRecord) {
      // The pods of a DaemonSet and mirror pods belong to their node.
      guard let owner = pod.owner, !pod.node.isEmpty, owner.kind != "DaemonSet", owner.kind != "Node" else {
        return nil
      }
      ownerUID = owner.uid
      name = owner.kind == "StatefulSet" ? pod.key.name : nil
    }
  }

  private struct Departure: Sendable {
    let pod: String
    let node: String
    let time: Int64
  }

  /// The milliseconds after which a new pod no longer counts as a replacement.
  static let timeout: Int64 = 600_000
  private static let maxDepartures = 50_000

  private var departures: [Group: [Departure]] = [:]
  private var departureCount = 0
  /// The newest comes first.
  private(set) var moves: [KubeView.Move] = []

  /// Notes a pod that awaits its replacement. `old` is its state before it began to terminate or was removed.
  mutating func depart(_ old: PodRecord, isRemoved: Bool, at now: Int64) {
    guard let group = Group(of: old), departureCount < Self.maxDepartures else { return }
    // A StatefulSet waits until the name is free. Other controllers act as soon as the pod terminates.
    guard group.name == nil ? !old.isTerminating : isRemoved else { return }
    departures[group, default: []].append(Departure(pod: old.key.name, node: old.node, time: now))
    departureCount += 1
  }

  /// Returns the move that a pod completes by being bound, if there is one.
  mutating func arrive(_ pod: PodRecord, at now: Int64) -> KubeView.Move? {
    guard let owner = pod.owner, let group = Group(of: pod), let departure = departures[group]?.popLast()
    else { return nil }
    departureCount -= 1
    guard departure.node != pod.node, now - departure.time < Self.timeout else { return nil }
    let move = KubeView.Move(
      id: (moves.first?.id ?? 0) + 1, time: now, namespace: pod.key.namespace,
      owner: "\(owner.kind)/\(owner.name)", fromPod: departure.pod, toPod: pod.key.name,
      fromNode: departure.node, toNode: pod.node)
    if moves.count == KubeView.maxMoves { moves.removeLast() }
    moves.insert(move, at: 0)
    return move
  }

  /// Forgets the pods that were not replaced in time.
  mutating func expire(at now: Int64) {
    departures = departures.compactMapValues { all in
      let kept = all.filter { now - $0.time < Self.timeout }
      return kept.isEmpty ? nil : kept
    }
    departureCount = departures.values.reduce(0) { $0 + $1.count }
  }
}
