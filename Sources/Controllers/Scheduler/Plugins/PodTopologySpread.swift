import Glibc
import KubeHelpers
import KubeObject

/// Spreads a pod's peers evenly over topology domains (KEP-895).
struct PodTopologySpread: Sendable {
  private struct Requirement {
    var counter: TopologyIndex.CounterID
    /// By how much the count of a node's domain may exceed the minimum before the pod is added.
    var allowance: Int
    var minDomains: Int
  }

  private var constraints: [SpreadConstraint]
  /// The system's defaults also apply to nodes that lack one of their labels, such as the zone.
  private var needsAllLabels = true
  private var requirements: [Requirement] = []

  var hasRequirements: Bool { !requirements.isEmpty }

  init(_ pod: PodRequest, profile: SchedulerProfile, in cluster: inout ClusterState) {
    constraints = pod.constraints.value.spread
    if constraints.isEmpty, !profile.defaultSpread.isEmpty,
      let peers = cluster.workloads.peers(
        of: pod.info.labels.value, controller: pod.constraints.value.controller)
    {
      constraints = profile.defaultSpread
      for index in constraints.indices { constraints[index].selector = peers }
      needsAllLabels = !profile.usesSystemDefaultSpread
    }
    guard profile.filters.contains(.podTopologySpread) else { return }
    let required = constraints.filter(\.isRequired)
    for constraint in required {
      let counter = Self.counter(
        for: constraint, by: .label(constraint.topologyKey), labels: required.map(\.topologyKey), of: pod,
        in: &cluster)
      let own = constraint.selector.matches(pod.info.labels.value.labels) ? 1 : 0
      requirements.append(
        Requirement(counter: counter, allowance: constraint.maxSkew - own, minDomains: constraint.minDomains))
    }
  }

  func filter(_ candidates: inout Candidates, in topology: TopologyIndex) {
    for requirement in requirements {
      let counts = topology.counters[requirement.counter]
      // Domains that are still to be created count as empty (KEP-3022).
      let minimum = counts.domains.countedDomains < requirement.minDomains ? 0 : counts.minimum
      let limit = minimum + requirement.allowance
      candidates.filter { slot in
        guard let count = counts.count(around: slot) else { return .spreadLabel }
        return count > limit ? .spread : Rejection()
      }
    }
  }

  func score(_ scores: inout Scores, weight: Int, for pod: PodRequest, in cluster: inout ClusterState) {
    let preferred = constraints.filter { !$0.isRequired }
    guard !preferred.isEmpty else { return }
    let labels = needsAllLabels ? preferred.map(\.topologyKey) : []
    let counters = preferred.map { constraint in
      constraint.topologyKey == Label.hostname
        ? cluster.counter(of: Self.peers(constraint, of: pod), by: .node)
        : Self.counter(
          for: constraint, by: .label(constraint.topologyKey), labels: labels, of: pod, in: &cluster)
    }.map { cluster.topology.counters[$0] }

    // Nodes without one of the labels take no part, and score zero.
    var positions = Array(scores.slots.indices)
    let slots = scores.slots
    if needsAllLabels {
      for counts in counters { positions.removeAll { counts.domains.ofNode[slots[$0]] == 0 } }
    }
    var crowding = [Double](repeating: 0, count: slots.count)
    for (constraint, counts) in zip(preferred, counters) {
      let domainCount =
        constraint.topologyKey == Label.hostname
        ? positions.count : Self.distinctDomains(counts.domains, of: positions.lazy.map { slots[$0] })
      // A pod weighs more where there are many domains, as each of them holds fewer.
      let podWeight = log(Double(domainCount + 2))
      let tolerance = Double(constraint.maxSkew - 1)
      for position in positions {
        guard let count = counts.count(around: slots[position]) else { continue }
        crowding[position] += Double(count) * podWeight + tolerance
      }
    }
    var (lowest, highest) = (Int.max, 0)
    for position in positions {
      let rounded = Int(crowding[position] + 0.5)
      (lowest, highest) = (min(lowest, rounded), max(highest, rounded))
    }
    for position in positions {
      let rounded = Int(crowding[position] + 0.5)
      scores.totals[position] += weight * (highest == 0 ? 100 : 100 * (highest + lowest - rounded) / highest)
    }
  }

  private static func distinctDomains(_ domains: Domains, of slots: some Sequence<NodeSlot>) -> Int {
    var isSeen = [Bool](repeating: false, count: domains.limit)
    var count = 0
    for slot in slots where !isSeen[Int(domains.ofNode[slot])] {
      isSeen[Int(domains.ofNode[slot])] = true
      count += 1
    }
    return count
  }

  private static func peers(_ constraint: SpreadConstraint, of pod: PodRequest) -> TopologyIndex.Subject {
    // As in Kubernetes, an empty selector counts no pods.
    let labels = constraint.selector.isEverything ? .nothing : constraint.selector
    return .matching(
      [PodSelector(labels: labels, namespaces: [pod.info.key.namespace])], includesTerminating: false)
  }

  private static func counter(
    for constraint: SpreadConstraint, by key: TopologyKey, labels: [String], of pod: PodRequest,
    in cluster: inout ClusterState
  ) -> TopologyIndex.CounterID {
    let signature = pod.signature.value
    let scope = NodeScope(
      requiredLabels: labels, nodes: constraint.honorsNodeAffinity ? signature.nodes : .everything,
      tolerations: constraint.honorsTaints ? signature.tolerations : nil)
    return cluster.counter(of: peers(constraint, of: pod), by: key, in: scope)
  }
}
