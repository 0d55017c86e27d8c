internal import KubeTypes

/// No node is overcommitted, required anti-affinity holds, and only pods of a lower priority are preempted.
struct PlacementCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    if write.author == .scheduler, write.beginsDeletion, let victim = write.pod.old {
      checkPreemption(of: victim, audit)
    }
    guard let old = write.pod.old, let pod = write.pod.new, !pod.node.isEmpty else { return }
    let neighbours = audit.history.pods.filter { $0.node == pod.node && !$0.isTerminal }
    if old.phase != .running, pod.phase == .running {
      checkRoom(for: pod, among: neighbours.filter { $0.phase == .running }, "started", audit)
    }
    guard old.node.isEmpty, write.author == .scheduler else { return }
    checkRoom(for: pod, among: neighbours, "bound", audit)
    if pod.isAntiAffine, let rival = neighbours.first(where: { $0.app == pod.app && $0.uid != pod.uid }) {
      audit.world.violate(
        .placement, "pod \(pod.name) was bound to \(pod.node) beside \(rival.name)", about: pod.app)
    }
  }

  private func checkRoom(for pod: PodFacts, among pods: [PodFacts], _ action: String, _ audit: Audit) {
    let requested = pods.map(\.cpuMillis).reduce(0, +)
    guard pod.cpuMillis > 0, requested > Machines.cpuMillis else { return }
    audit.world.violate(
      .placement,
      "pod \(pod.name) was \(action) on \(pod.node), whose pods now request \(requested)m of "
        + "\(Machines.cpuMillis)m CPU: \(pods.map(\.name))")
  }

  private func checkPreemption(of victim: PodFacts, _ audit: Audit) {
    audit.world.reach(.preemption)
    let known = audit.history.pods + audit.history.recentPodWrites.compactMap(\.pod.old)
    guard !known.contains(where: { $0.node.isEmpty && $0.priority > victim.priority }) else { return }
    audit.world.violate(.placement, "pod \(victim.name) was preempted, but no more important pod is pending")
  }
}
