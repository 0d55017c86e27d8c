internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// Never two pods of one StatefulSet ordinal, and with OrderedReady no pod before those below it are ready.
///
/// Names keep two pod objects of an ordinal apart, so the danger is a pod that is removed from the API while it may
/// still run. That is never allowed.
struct OrdinalCheck: WriteCheck {
  /// The names of pods that were removed, and for each the node on which it may still run, if any.
  private var removed: [String: String?] = [:]

  mutating func check(_ write: Write, in audit: Audit) {
    if let old = write.pod.old, write.pod.new == nil, old.labels["apps.kubernetes.io/pod-index"] != nil {
      let hasStopped = old.node.isEmpty || old.isTerminal || write.author == .node(old.node)
      removed[old.name] = .some(hasStopped ? nil : old.node)
    }
    guard let pod = write.createdPod, write.author == .controller("statefulset-controller") else { return }
    if let predecessor = removed.removeValue(forKey: pod.name) {
      audit.world.reach(.ordinalReplaced)
      if let node = predecessor, audit.world.machines.processes.contains(where: { $0.name == node }) {
        audit.world.violate(
          .ordinals, "pod \(pod.name) was created while its predecessor may still run on \(node)",
          about: pod.app)
      }
    }
    guard let set = audit.history.recent(StatefulSet.self, pod.owner).last,
      let ordinal = pod.labels["apps.kubernetes.io/pod-index"]?.string.flatMap({ Int($0) }),
      pod.name == "\(set.name)-\(ordinal)"
    else {
      return audit.world.violate(.ordinals, "pod \(pod.name) is not named after its ordinal", about: pod.app)
    }
    if set.spec.podManagementPolicy == "OrderedReady" { checkOrder(set, ordinal, audit) }
  }

  private func checkOrder(_ set: StatefulSet, _ ordinal: Int, _ audit: Audit) {
    let known = audit.history.pods + audit.history.recentPodWrites.compactMap(\.pod.old)
    let ready = Set(known.filter { $0.owner == set.uid && $0.isHealthy }.map(\.name))
    guard let waiting = (0..<ordinal).first(where: { !ready.contains("\(set.name)-\($0)") }) else { return }
    audit.world.violate(
      .ordinals, "pod \(set.name)-\(ordinal) was created before \(set.name)-\(waiting) was ready",
      about: set.name)
  }
}
