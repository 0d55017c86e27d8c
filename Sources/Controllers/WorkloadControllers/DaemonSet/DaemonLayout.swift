internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// A DaemonSet's pods, node by node. Building it and each question about it take one walk over nodes and
/// pods.
struct DaemonLayout {
  struct Slot {
    let node: String
    /// Nil if the node does not exist.
    let fit: DaemonTemplate.Fit?
    /// Bound pods come first, and then the oldest.
    var pods: [Pod] = []
  }

  let slots: [Slot]
  let template: DaemonTemplate
  let hash: String
  let availability: Availability
  /// The number of nodes that should run a pod.
  let desiredCount: Int

  init(_ set: DaemonSet, pods: [Pod], nodes: [Node], hash: String, now: Timestamp) {
    let template = DaemonTemplate(set)
    var slots = nodes.map { Slot(node: $0.name, fit: template.fit(on: $0)) }
    var places = Dictionary(slots.indices.map { (slots[$0].node, $0) }) { first, _ in first }
    // A finished pod that only waits for its finalizers makes room for the next.
    for pod in pods where !(pod.isDeleting && pod.isTerminal) {
      guard let node = DaemonTemplate.targetNode(of: pod) else { continue }
      if PlantedControllerBug.daemonSetMissesUnboundPod.isPlanted, pod.spec.nodeName.isEmpty { continue }
      let place = places[node] ?? slots.count
      if place == slots.count {
        places[node] = place
        slots.append(Slot(node: node, fit: nil))
      }
      slots[place].pods.append(pod)
    }
    for place in slots.indices where slots[place].pods.count > 1 {
      slots[place].pods.sort { one, other in
        let isBound = !one.spec.nodeName.isEmpty
        return isBound == other.spec.nodeName.isEmpty ? isBound : one.ageOrder < other.ageOrder
      }
    }
    self.slots = slots
    self.template = template
    self.hash = hash
    availability = Availability(minReadySeconds: set.spec.minReadySeconds, now: now)
    desiredCount = slots.count { $0.fit == .run }
  }

  func isCurrent(_ pod: Pod) -> Bool { template.isCurrent(pod, hash: hash) }

  /// The status, in which each node counts by its first pod.
  func status(of set: DaemonSet) -> DaemonSetStatus {
    let scheduled = slots.compactMap { $0.fit == .run ? $0.pods.first : nil }
    let available = scheduled.count(where: availability.holds)
    return set.status.with {
      $0.observedGeneration = set.metadata.generation
      $0.desiredNumberScheduled = desiredCount
      $0.currentNumberScheduled = scheduled.count
      $0.numberMisscheduled = slots.count { $0.fit != nil && $0.fit != .run && !$0.pods.isEmpty }
      $0.numberReady = scheduled.count(where: \.isReady)
      $0.numberAvailable = available
      $0.numberUnavailable = desiredCount - available
      $0.updatedNumberScheduled = scheduled.count(where: isCurrent)
    }
  }
}
