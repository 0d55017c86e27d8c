import Glibc
import KubeHelpers
import KubeObject
import KubeTypes

@testable import Scheduler

/// Evaluates the default plugins for one pod from plain lists, with no index, cache or running count.
struct ReferenceScheduler {
  var nodes: [String: NodeInfo] = [:]
  var pods: [(info: PodInfo, node: String)] = []
  var namespaces: [String: Labels] = [:]
  var services: [ObjectKey: LabelSelector] = [:]

  /// The pods on nodes that exist.
  private var placed: [(info: PodInfo, node: NodeInfo)] {
    pods.compactMap { pod in nodes[pod.node].map { (pod.info, $0) } }
  }

  private func selects(_ term: AffinityTerm, _ pod: PodInfo) -> Bool {
    term.selector.matches(pod.labels.value, namespaceLabels: namespaces)
  }

  private func share(_ key: String, _ one: NodeInfo, _ other: NodeInfo) -> Bool {
    one.labels[key] != nil && one.labels[key] == other.labels[key]
  }

  private func nodeResult(_ pod: PodRequest, _ node: NodeInfo) -> NodeResult {
    var usage = NodeUsage()
    for other in pods where other.node == node.name { usage.count(other.info.footprint.value, sign: 1) }
    return NodeEvaluator(pod.signature.value, profile: SchedulerProfile()).evaluate(node, usage)
  }

  private func peers(_ pod: PodRequest, _ constraint: SpreadConstraint, on node: NodeInfo) -> Int {
    pods.count {
      $0.node == node.name && $0.info.key.namespace == pod.info.key.namespace && !$0.info.isTerminating
        && !constraint.selector.isEverything && constraint.selector.matches($0.info.labels.value.labels)
    }
  }

  private func counts(_ pod: PodRequest, _ constraint: SpreadConstraint, needing keys: [String]) -> [String:
    Int]
  {
    var counts: [String: Int] = [:]
    for node in nodes.values {
      guard let value = node.labels[constraint.topologyKey], keys.allSatisfy({ node.labels[$0] != nil }),
        !constraint.honorsNodeAffinity || node.matches(pod.signature.value.nodes),
        !constraint.honorsTaints || !node.repels(pod.signature.value.tolerations)
      else { continue }
      counts[value, default: 0] += peers(pod, constraint, on: node)
    }
    return counts
  }

  func rejection(of pod: PodRequest, by node: NodeInfo) -> Rejection {
    let local = nodeResult(pod, node).rejection
    guard local.isEmpty else { return local }
    let required = pod.constraints.value.spread.filter(\.isRequired)
    for constraint in required {
      guard let value = node.labels[constraint.topologyKey] else { return .spreadLabel }
      let counts = counts(pod, constraint, needing: required.map(\.topologyKey))
      let minimum = counts.count < constraint.minDomains ? 0 : counts.values.min() ?? 0
      let own = constraint.selector.matches(pod.info.labels.value.labels) ? 1 : 0
      if counts[value, default: 0] + own - minimum > constraint.maxSkew { return .spread }
    }
    let (terms, placed) = (pod.info.terms.map(\.value), placed)
    let near = terms.filter { $0.role == .affinity }
    let friends = placed.filter { other in
      near.allSatisfy { selects($0, other.info) }
        && near.contains { other.node.labels[$0.topologyKey] != nil }
    }
    let isFirst = friends.isEmpty && near.allSatisfy { selects($0, pod.info) }
    for term in near {
      let hasFriend = friends.contains { share(term.topologyKey, node, $0.node) }
      if node.labels[term.topologyKey] == nil || !(hasFriend || isFirst) { return .podAffinity }
    }
    for term in terms where term.role == .antiAffinity {
      if placed.contains(where: { share(term.topologyKey, node, $0.node) && selects(term, $0.info) }) {
        return .podAntiAffinity
      }
    }
    for other in placed {
      for term in other.info.terms.map(\.value) where term.role == .antiAffinity {
        if share(term.topologyKey, node, other.node), selects(term, pod.info) { return .existingAntiAffinity }
      }
    }
    return []
  }

  func scores(of pod: PodRequest, on fitting: [NodeInfo]) -> [Int] {
    let results = fitting.map { nodeResult(pod, $0) }
    func normalized(_ values: [Int32]) -> [Int] {
      values.map { 100 * Int($0) / Int(max(values.max() ?? 1, 1)) }
    }
    let (taints, preferences) = (
      normalized(results.map(\.discouragements)), normalized(results.map(\.preference))
    )
    let (spread, affinity) = (spreadScores(pod, fitting), affinityScores(pod.info, fitting))
    return fitting.indices.map { index in
      let doubled: Int = preferences[index] + spread[index] + affinity[index]
      return Int(results[index].resourceScore) + 3 * (100 - taints[index]) + 2 * doubled
        + imageScore(pod, fitting[index])
    }
  }

  private func imageScore(_ pod: PodRequest, _ node: NodeInfo) -> Int {
    guard let image = node.images.first(where: { pod.constraints.value.images == [$0.name] }) else {
      return 0
    }
    let share = Double(nodes.values.count { $0.images.contains(image) }) / Double(nodes.count)
    let megabyte = 1 << 20
    let size = min(max(Int(Double(image.size) * share), 23 * megabyte), 1000 * megabyte)
    return 100 * (size - 23 * megabyte) / (977 * megabyte)
  }

  private func spreadScores(_ pod: PodRequest, _ fitting: [NodeInfo]) -> [Int] {
    var constraints = pod.constraints.value.spread.filter { !$0.isRequired }
    let keys = constraints.map(\.topologyKey)
    let selecting = services.filter {
      $0.key.namespace == pod.info.key.namespace && $0.value.matches(pod.info.labels.value.labels)
    }
    if pod.constraints.value.spread.isEmpty, !selecting.isEmpty {
      constraints = SpreadConstraint.systemDefaults
      for index in constraints.indices {
        constraints[index].selector = LabelSelector(requirements: selecting.values.flatMap(\.requirements))
      }
    }
    guard !constraints.isEmpty else { return fitting.map { _ in 0 } }
    let taking = fitting.filter { node in keys.allSatisfy { node.labels[$0] != nil } }
    var raw: [String: Int] = [:]
    for node in taking {
      var sum = 0.0
      for constraint in constraints {
        guard let value = node.labels[constraint.topologyKey] else { continue }
        let isHost = constraint.topologyKey == Label.hostname
        let size = isHost ? taking.count : Set(taking.map { $0.labels[constraint.topologyKey] }).count
        let count =
          isHost ? peers(pod, constraint, on: node) : counts(pod, constraint, needing: keys)[value] ?? 0
        sum += Double(count) * log(Double(size + 2)) + Double(constraint.maxSkew - 1)
      }
      raw[node.name] = Int(sum.rounded())
    }
    let (low, high) = (raw.values.min() ?? 0, raw.values.max() ?? 0)
    return fitting.map { node in
      guard let value = raw[node.name] else { return 0 }
      return high == 0 ? 100 : 100 * (high + low - value) / high
    }
  }

  private func affinityScores(_ pod: PodInfo, _ fitting: [NodeInfo]) -> [Int] {
    let placed = placed
    let sums: [Int] = fitting.map { node in
      var sum = 0
      for other in placed {
        for term in pod.terms.map(\.value)
        where share(term.topologyKey, node, other.node) && selects(term, other.info) {
          if case .preference(let weight) = term.role { sum += weight }
        }
        for term in other.info.terms.map(\.value)
        where share(term.topologyKey, node, other.node) && selects(term, pod) {
          if case .preference(let weight) = term.role {
            sum += weight
          } else if term.role == .affinity {
            sum += 1
          }
        }
      }
      return sum
    }
    guard let low = sums.min(), let high = sums.max(), low < high else { return sums.map { _ in 0 } }
    return sums.map { Int(100 * (Double($0 - low) / Double(high - low))) }
  }
}
