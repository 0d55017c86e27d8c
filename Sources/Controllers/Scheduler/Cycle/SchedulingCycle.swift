import KubeHelpers
import KubeObject
import KubeTypes
import ResourceClaims

/// The plugins, prepared for one pod. The cluster must not change while a cycle is in use, except for "what if".
struct SchedulingCycle: Sendable {
  /// All other pods wait during a cycle. Each of these costs a pass over the cluster, or over the others of its kind.
  private static let maximumTerms = 1000
  private static let maximumSpreadConstraints = 100
  private static let maximumInlineDisks = 256

  let pod: PodRequest
  let profile: SchedulerProfile
  let volumes: PodVolumes?
  var devices: PodDevices?
  var results: SignatureResults
  private let spread: PodTopologySpread
  private let affinity: InterPodAffinity

  /// Whether the filters read the counts of affinity and spreading.
  var readsTopology: Bool { spread.hasRequirements || affinity.hasRequirements }

  init(
    _ pod: PodRequest, profile: SchedulerProfile, results: consuming SignatureResults,
    selectors: SelectorCache, deviceSearch: DeviceSearch,
    in cluster: inout ClusterState
  ) throws(PodProblem) {
    if results.evaluator.nodeNames?.isEmpty == true {
      throw PodProblem(message: "pod affinity terms conflict", remedies: [])
    }
    try Self.checkSize(of: pod)
    volumes = try PodVolumes(pod.info, filters: profile.filters, in: cluster.storage)
    if cluster.devices.concerns(pod), profile.filters.contains(.dynamicResources) {
      devices = try PodDevices(pod, in: cluster.devices, selectors: selectors, search: deviceSearch)
    }
    self.pod = pod
    self.profile = profile
    self.results = results
    cluster.topology.trim()
    spread = PodTopologySpread(pod, profile: profile, in: &cluster)
    affinity = InterPodAffinity(pod.info, profile: profile, in: &cluster)
  }

  private static func checkSize(of pod: PodRequest) throws(PodProblem) {
    let sizes = [
      ("pod affinity terms", pod.info.terms.count, maximumTerms),
      ("topology spread constraints", pod.constraints.value.spread.count, maximumSpreadConstraints),
      ("inline disks", pod.info.footprint.value.disks.count, maximumInlineDisks),
      ("resource claims", pod.resourceClaims.count, ResourceClaim.maxPerPod),
    ]
    for (name, count, limit) in sizes where count > limit {
      throw PodProblem(
        message: "the pod has \(count) \(name), and at most \(limit) are supported", remedies: [])
    }
  }

  // MARK: Filtering

  /// Keeps the nodes that fit. A node with nominated pods must fit both with and without them.
  mutating func filter(_ candidates: inout Candidates, in cluster: inout ClusterState) {
    runFilters(&candidates, in: cluster)
    guard !cluster.nominations.isEmpty else { return }
    let (key, priority, withTopology) = (pod.info.key, pod.info.priority, readsTopology)
    candidates.filter { slot in
      let ahead = cluster.nominations[cluster.nodes.names[slot]]?.filter {
        $0.priority >= priority && $0.key != key
      }
      guard let ahead, !ahead.isEmpty else { return [] }
      for other in ahead { cluster.count(other, on: slot, sign: 1, withTopology: withTopology) }
      defer { for other in ahead { cluster.count(other, on: slot, sign: -1, withTopology: withTopology) } }
      var single = Candidates(slots: [slot])
      runFilters(&single, in: cluster)
      return single.rejected.first?.reason ?? []
    }
  }

  mutating func rejection(by slot: NodeSlot, in cluster: inout ClusterState) -> Rejection {
    var single = Candidates(slots: [slot])
    filter(&single, in: &cluster)
    return single.rejected.first?.reason ?? []
  }

  /// The order is Kubernetes', as the first filter that fails gives the reason.
  private mutating func runFilters(_ candidates: inout Candidates, in cluster: ClusterState) {
    results.filter(&candidates, in: cluster.nodes)
    volumes?.filter(&candidates, in: cluster)
    spread.filter(&candidates, in: cluster.topology)
    affinity.filter(&candidates, in: cluster.topology)
    devices?.filter(&candidates, in: cluster.nodes)
    let features = pod.constraints.value.features
    if !features.isEmpty, profile.filters.contains(.nodeDeclaredFeatures) {
      candidates.filter {
        cluster.nodes.infos[$0]?.features.isSuperset(of: features) == true ? [] : .features
      }
    }
  }

  // MARK: Scoring

  func scores(of slots: [NodeSlot], in cluster: inout ClusterState) -> Scores {
    var scores = nodeScores(of: slots, in: cluster.nodes)
    let weights = profile.weights
    if weights.podTopologySpread > 0 {
      spread.score(&scores, weight: weights.podTopologySpread, for: pod, in: &cluster)
    }
    if weights.interPodAffinity > 0 { affinity.score(&scores, profile: profile, for: pod.info, in: &cluster) }
    if weights.imageLocality > 0 {
      ImageLocality.score(&scores, weight: weights.imageLocality, for: pod.constraints.value, in: cluster)
    }
    devices?.score(&scores, weight: weights.dynamicResources)
    return scores
  }

  /// Returns the scores for resources, taints and node affinity. The last two are relative to the best node.
  private func nodeScores(of slots: [NodeSlot], in nodes: NodeTable) -> Scores {
    let (taintWeight, affinityWeight) = (profile.weights.taintToleration, profile.weights.nodeAffinity)
    var (mostTaints, highestPreference): (Int32, Int32) = (0, 0)
    var totals = [Int](repeating: 100 * taintWeight, count: slots.count)
    for position in slots.indices {
      let result = results.result(for: slots[position], in: nodes)
      totals[position] += Int(result.resourceScore)
      mostTaints = max(mostTaints, result.discouragements)
      highestPreference = max(highestPreference, result.preference)
    }
    guard mostTaints > 0 || highestPreference > 0 else { return Scores(slots: slots, totals: totals) }
    for position in slots.indices {
      let result = results.result(for: slots[position], in: nodes)
      totals[position] -= taintWeight * (100 * Int(result.discouragements) / Int(max(mostTaints, 1)))
      totals[position] += affinityWeight * (100 * Int(result.preference) / Int(max(highestPreference, 1)))
    }
    return Scores(slots: slots, totals: totals)
  }
}
