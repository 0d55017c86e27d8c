import Bytes

/// Finds the node on which a pod fits at the least cost to pods of lower priority.
enum Preemption {
  enum Outcome: Sendable {
    case preempt(NodeSlot, victims: [PodInfo])
    /// The pod may not preempt now, and keeps its nomination.
    case notEligible(String)
    /// Without its victims a node can fail a later filter than before, so other changes can help.
    case impossible(String, remedies: ClusterChanges = [])
  }

  private struct Candidate {
    var slot: NodeSlot
    /// The most important comes first. There is at least one.
    var victims: [PodInfo]
    var budgetViolations: Int

    /// Lower is better: fewer violated budgets, less important victims, fewer of them, and younger ones.
    var cost: (Int, Int, Int, Int, Int64) {
      // The offset makes every victim add to the sum, also one of negative priority.
      let priorities = victims.reduce(0) { $0 + $1.priority + (1 << 31) }
      return (budgetViolations, victims[0].priority, priorities, victims.count, ~victims[0].startTime)
    }
  }

  private enum Trial {
    case fits(Candidate)
    case fails(Rejection)
  }

  private static let forbidden = Outcome.notEligible("not eligible due to preemptionPolicy=Never.")

  static func outcomeWithoutCandidates(for pod: PodRequest, nodeCount: Int) -> Outcome {
    guard pod.constraints.value.mayPreempt else { return forbidden }
    var diagnosis = Diagnosis()
    diagnosis.add(.preemptionNotHelpful, nodes: nodeCount)
    return .impossible(diagnosis.summary(for: Resources()))
  }

  static func run(
    _ cycle: inout SchedulingCycle, _ rejected: [Candidates.Rejected], nominatedNode: String,
    in cluster: inout ClusterState, using random: inout SplitMix64
  ) -> Outcome {
    let pod = cycle.pod.info
    guard cycle.pod.constraints.value.mayPreempt else { return forbidden }
    let slots = rejected.filter(\.reason.isResolvable).map(\.slot)
    if let slot = cluster.nodes.slot(ofNode: nominatedNode), slots.contains(slot),
      cluster.nodes.pods[slot].contains(where: { $0.isPreempted && $0.priority < pod.priority })
    {
      return .notEligible("not eligible due to a terminating pod on the nominated node.")
    }

    var diagnosis = Diagnosis()
    diagnosis.add(.preemptionNotHelpful, nodes: cluster.nodes.count - slots.count)
    guard !slots.isEmpty, cluster.lowestPriority < pod.priority else {
      diagnosis.add(.noVictims, nodes: slots.count)
      return .impossible(diagnosis.summary(for: pod.footprint.value.requests))
    }
    let wanted = max(
      slots.count * cycle.profile.minCandidatePercentage / 100, cycle.profile.minCandidateNodes)
    let start = random.below(slots.count)
    var best: Candidate?
    var found = 0
    for offset in slots.indices {
      switch trial(on: slots[(start + offset) % slots.count], &cycle, in: &cluster) {
      case .fails(let reason): diagnosis.add(reason)
      case .fits(let candidate):
        found += 1
        if best.map({ candidate.cost < $0.cost }) ?? true { best = candidate }
      }
      if found >= wanted, best?.budgetViolations == 0 { break }
    }
    guard let best else {
      return .impossible(diagnosis.summary(for: pod.footprint.value.requests), remedies: diagnosis.remedies)
    }
    return .preempt(best.slot, victims: best.victims)
  }

  /// Takes all pods of lower priority off the node, and puts back each that leaves room for the pod: first
  /// those that a budget protects, then the others, the most important first.
  private static func trial(on slot: NodeSlot, _ cycle: inout SchedulingCycle, in cluster: inout ClusterState)
    -> Trial
  {
    let (priority, withTopology) = (cycle.pod.info.priority, cycle.readsTopology)
    let lower = cluster.nodes.pods[slot].filter { $0.priority < priority }.sorted(by: isMoreImportant)
    guard !lower.isEmpty else { return .fails(.noVictims) }
    for pod in lower { cluster.count(pod, on: slot, sign: -1, withTopology: withTopology) }
    var removed = lower
    defer { for pod in removed { cluster.count(pod, on: slot, sign: 1, withTopology: withTopology) } }
    let reason = cycle.rejection(by: slot, in: &cluster)
    guard reason.isEmpty else { return .fails(reason) }

    let isProtected = cluster.budgets.violations(lower)
    var violations = 0
    removed = []
    for index in lower.indices.filter({ isProtected[$0] }) + lower.indices.filter({ !isProtected[$0] }) {
      cluster.count(lower[index], on: slot, sign: 1, withTopology: withTopology)
      if cycle.rejection(by: slot, in: &cluster).isEmpty { continue }
      cluster.count(lower[index], on: slot, sign: -1, withTopology: withTopology)
      removed.append(lower[index])
      if isProtected[index] { violations += 1 }
    }
    precondition(!removed.isEmpty, "a node that rejected the pod fits it with all of its pods")
    return .fits(
      Candidate(slot: slot, victims: removed.sorted(by: isMoreImportant), budgetViolations: violations))
  }

  private static func isMoreImportant(_ one: PodInfo, _ other: PodInfo) -> Bool {
    if one.priority != other.priority { return one.priority > other.priority }
    return one.startTime != other.startTime ? one.startTime < other.startTime : one.key < other.key
  }
}
