import Bytes
import KubeObject
import KubeTypes
import Testing

@testable import Scheduler

/// Changes a cluster at random, and after each change compares every node's verdict and score with a recount.
@Suite struct IncrementalResultsTests {
  private struct World {
    var objects: RandomObjects
    var reader = ObjectReader()
    var cluster = ClusterState()
    var reference = ReferenceScheduler()
    var algorithm = SchedulingAlgorithm(profiles: [SchedulerProfile()], seed: 1)
    let nodeNames = (1...7).map { "n\($0)" }

    mutating func setNode(_ name: String, exists: Bool) {
      reference.nodes[name] = exists ? reader.info(of: objects.node(name)) : nil
      cluster.setNode(name, to: reference.nodes[name])
    }

    /// Adds or changes a pod with one of a few names, whether or not it fits.
    mutating func place(_ template: Pod) {
      var pod = template
      pod.metadata.name = "pod-\(objects.pick(Array(0..<14)))"
      if objects.oneIn(8) { pod.metadata.deletionTimestamp = Timestamp(seconds: 1) }
      let (info, node) = (reader.info(of: pod), objects.pick(nodeNames))
      reference.pods.removeAll { $0.info.key == info.key }
      reference.pods.append((info, node))
      cluster.place(info, on: node)
    }

    mutating func change(templates: [Pod]) {
      switch objects.pick(Array(0..<24)) {
      case 0: setNode(objects.pick(nodeNames), exists: !objects.oneIn(3))
      case 1:
        let (name, labels) = (objects.pick(["one", "two"]), Labels(objects.labels()))
        reference.namespaces[name] = labels
        _ = cluster.topology.setNamespace(name, labels: labels)
      case 2, 3:
        let key = ObjectKey(namespace: "one", name: objects.pick(["a", "b", "c"]))
        reference.services[key] = objects.oneIn(4) ? nil : LabelSelector(matching: objects.labels())
        cluster.workloads.setService(key, selector: reference.services[key])
      case 4...10 where !reference.pods.isEmpty:
        cluster.removePod(reference.pods.remove(at: objects.pick(Array(reference.pods.indices))).info.key)
      default: place(objects.pick(templates))
      }
    }

    mutating func compare(_ template: Pod) throws {
      let pod = reader.request(of: template.with { $0.spec.priority = 1 }, profile: 0)
      // A decision may try preemption, which must leave no trace.
      _ = algorithm.decide(pod, in: &cluster)
      var cycle = try algorithm.beginCycle(for: pod, in: &cluster)
      var candidates = Candidates(slots: cluster.nodeOrder())
      cycle.filter(&candidates, in: &cluster)
      try #require(candidates.slots.count + candidates.rejected.count == reference.nodes.count)
      for verdict in candidates.rejected + candidates.slots.map({ .init(slot: $0, reason: []) }) {
        let node = try #require(reference.nodes[cluster.nodes.names[verdict.slot]])
        try #require(verdict.reason == reference.rejection(of: pod, by: node), "\(node.name): \(template)")
      }
      let fitting = candidates.slots.compactMap { reference.nodes[cluster.nodes.names[$0]] }
      let totals = cycle.scores(of: candidates.slots, in: &cluster).totals
      try #require(totals == reference.scores(of: pod, on: fitting), "\(template)")
      algorithm.endCycle(cycle)
    }
  }

  @Test(arguments: UInt64(1)...12)
  func cachedResultsEqualARecount(seed: UInt64) throws {
    var world = World(objects: RandomObjects(random: SplitMix64(seed: seed)))
    for name in world.nodeNames.dropLast() { world.setNode(name, exists: true) }
    let templates = (0..<10).map { _ in world.objects.pod() }

    for _ in 0..<120 {
      world.change(templates: templates)
      try world.compare(world.objects.pick(templates))
    }
  }
}
