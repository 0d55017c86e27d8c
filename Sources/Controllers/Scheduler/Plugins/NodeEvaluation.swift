import KubeHelpers
import KubeTypes

/// The result of the plugins that look at one node alone.
struct NodeResult: Sendable {
  var rejection: Rejection = []
  /// The version of the node that this is about. Zero is none.
  var version: UInt32 = 0
  /// The weighted scores of NodeResourcesFit and NodeResourcesBalancedAllocation.
  var resourceScore: Int32 = 0
  /// The node's `PreferNoSchedule` taints that the pod does not tolerate.
  var discouragements: Int32 = 0
  /// The weights of the preferred node affinity terms that match.
  var preference: Int32 = 0
}

/// Runs the plugins that look at one node alone, for one signature: NodeUnschedulable, TaintToleration,
/// NodeAffinity, NodePorts, the two for resources, and the disk conflicts of VolumeRestrictions.
final class NodeEvaluator: Sendable {
  /// The only nodes that can fit, if the pod names them.
  let nodeNames: [String]?
  /// The extended resources that DynamicResources decides about on a node that has none of them.
  let classResources: [String]

  private let filters: PluginSet
  private let signature: PodSignature
  private let footprint: PodFootprint
  private let enforcedNodes: NodeMatcher?
  private let preferences: [PodSignature.Preference]
  private let toleratesCordon: Bool
  private let checkedScalars: [(request: Resources.Scalar, lack: Rejection)]
  private let scorer: ResourceScorer

  init(_ signature: PodSignature, profile: SchedulerProfile, classResources: [String] = []) {
    self.signature = signature
    self.classResources = classResources
    filters = profile.filters
    footprint = signature.footprint.value
    nodeNames = profile.filters.contains(.nodeAffinity) ? signature.nodes.nodeNames : nil
    enforcedNodes = profile.enforcedNodes
    preferences = profile.addedPreferences + signature.preferences
    toleratesCordon = signature.tolerations.tolerates(
      key: "node.kubernetes.io/unschedulable", value: "", effect: .noSchedule)
    checkedScalars = signature.footprint.value.requests.scalars.enumerated()
      .filter { !profile.ignores(resource: $0.element.name) }.map { ($0.element, .scalar(at: $0.offset)) }
    scorer = ResourceScorer(signature.footprint.value, profile: profile)
  }

  func evaluate(_ node: NodeInfo, _ usage: NodeUsage) -> NodeResult {
    var result = NodeResult(rejection: rejection(node, usage))
    guard result.rejection.isEmpty else { return result }
    result.resourceScore = Int32(scorer.score(node.allocatable, usage))
    for taint in node.taints where taint.effect == .preferNoSchedule {
      if !signature.tolerations.tolerates(key: taint.key, value: taint.value, effect: taint.effect) {
        result.discouragements += 1
      }
    }
    for preference in preferences where node.matches(preference.nodes) {
      result.preference += Int32(preference.weight)
    }
    return result
  }

  private func rejection(_ node: NodeInfo, _ usage: NodeUsage) -> Rejection {
    if filters.contains(.nodeUnschedulable), node.isUnschedulable, !toleratesCordon { return .unschedulable }
    if filters.contains(.taintToleration), node.repels(signature.tolerations) { return .taint }
    if filters.contains(.nodeAffinity) {
      if let enforcedNodes, !node.matches(enforcedNodes) { return .enforcedNodeAffinity }
      if !signature.nodes.matchesEverything, !node.matches(signature.nodes) { return .nodeAffinity }
    }
    if filters.contains(.nodePorts) {
      for port in footprint.ports where usage.ports[port.number]?.keys.contains(where: port.conflicts) == true
      { return .ports }
    }
    if filters.contains(.nodeResourcesFit) {
      let lack = lackingResources(node, usage)
      if !lack.isEmpty { return lack }
    }
    if filters.contains(.volumeRestrictions) {
      for disk in footprint.disks where usage.disks.keys.contains(where: disk.conflicts) {
        return .diskConflict
      }
    }
    return []
  }

  private func lackingResources(_ node: NodeInfo, _ usage: NodeUsage) -> Rejection {
    var lack: Rejection = usage.podCount < node.maxPods ? [] : .tooManyPods
    func check(_ request: Int, _ used: Int, _ allocatable: Int, _ reason: Rejection) {
      guard request > 0, request > allocatable - used else { return }
      lack.formUnion(reason)
      if request > allocatable { lack.formUnion(.exceedsAllocatable) }
    }
    check(footprint.requests.cpu, usage.cpu.amount, node.allocatable.cpu, .cpu)
    check(footprint.requests.memory, usage.memory.amount, node.allocatable.memory, .memory)
    check(
      footprint.requests.ephemeralStorage, usage.ephemeralStorage.amount, node.allocatable.ephemeralStorage,
      .ephemeralStorage)
    for (request, reason) in checkedScalars {
      let name = ResourceName.scalar(request.name)
      let allocatable = node.allocatable[name]
      if allocatable == 0, classResources.contains(request.name) { continue }
      check(request.amount, usage[name], allocatable, reason)
    }
    return lack
  }
}

/// The results of one signature for every node. A node is evaluated again only after it has changed.
struct SignatureResults: Sendable {
  let evaluator: NodeEvaluator
  private(set) var results: [NodeResult] = []

  init(_ signature: PodSignature, profile: SchedulerProfile, classResources: [String]) {
    evaluator = NodeEvaluator(signature, profile: profile, classResources: classResources)
  }

  /// Keeps the nodes that fit, and brings the results of all given nodes up to date.
  mutating func filter(_ candidates: inout Candidates, in nodes: NodeTable) {
    if evaluator.nodeNames != nil {
      // Each pod of a DaemonSet has a signature of its own, which is not worth a table.
      candidates.filter { result(for: $0, in: nodes).rejection }
      return
    }
    if results.count < nodes.slotCount {
      results += repeatElement(NodeResult(), count: nodes.slotCount - results.count)
    }
    let versions = nodes.versions
    for slot in candidates.slots where results[slot].version != versions[slot] {
      results[slot] = evaluate(slot, in: nodes)
    }
    let results = results
    candidates.filter { results[$0].rejection }
  }

  @inline(__always)
  func result(for slot: NodeSlot, in nodes: NodeTable) -> NodeResult {
    slot < results.count && results[slot].version == nodes.versions[slot]
      ? results[slot] : evaluate(slot, in: nodes)
  }

  private func evaluate(_ slot: NodeSlot, in nodes: NodeTable) -> NodeResult {
    guard let node = nodes.infos[slot] else { preconditionFailure("a candidate has no Node") }
    var result = evaluator.evaluate(node, nodes.usages[slot])
    result.version = nodes.versions[slot]
    return result
  }
}
