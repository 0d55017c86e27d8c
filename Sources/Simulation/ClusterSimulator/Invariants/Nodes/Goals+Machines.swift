internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes
internal import VolumeManager

/// Each machine runs what the API and its manifests ask for, and keeps nothing else.
extension Goals {
  mutating func check(_ machine: SimulatedMachine) {
    let bound = pods.filter { $0.node == machine.name }
    let mirrors = bound.filter { $0.app == StaticPodWorkload.name }
    if let node = nodes.first(where: { $0.name == machine.name }) {
      let (shown, wanted) = (mirrors.map { Pod($0.json) }, machine.manifests)
      let images = [shown, wanted].map { $0.map { $0.spec.containers[0].image } }
      require(
        images[0] == images[1], of: node, "has mirror pods of \(images[0]) for manifests of \(images[1])")
    }
    for found in machine.runtime.inventory where !bound.contains(where: { $0.runtimeUID == found.uid }) {
      report(
        Violation(
          .leftovers, "\(machine.name) keeps something of the former pod \(found.name)", about: found.name))
    }
    let live = Set(bound.filter { !$0.isTerminal }.map(\.uid))
    let all = machine.driver.mounts.union(machine.driver.records)
    let used = Set(all.filter { $0.podUID.map(live.contains) == true }.map(\.record))
    let unused = all.filter { $0.podUID.map(live.contains) == false || !used.contains($0.record) }
    if let name = unused.map(\.record.name).min() {
      report(Violation(.leftovers, "\(machine.name) keeps the volume \(name) for no pod", about: name))
    }
    for pod in bound { check(pod, on: machine) }
  }

  private mutating func check(_ pod: PodFacts, on machine: SimulatedMachine) {
    let (view, state) = (Pod(pod.json), machine.runtime.state(of: pod.runtimeUID))
    let status = view.status
    let reported =
      (status.initContainerStatuses + status.containerStatuses + status.ephemeralContainerStatuses)
      .filter { $0.state.running != nil }.map(\.containerID).sorted()
    let running = state.containers.filter(\.isRunning).map(\.id).sorted()
    require(reported == running, of: view, "runs \(running), and its status says \(reported)")
    let addresses = state.sandbox?.addresses.map(\.text) ?? []
    guard pod.isTerminal else {
      return require(
        addresses == status.podIPs.map(\.ip), of: view, "does not show its addresses \(addresses)")
    }
    let isReleased = state.sandbox?.isReady != true && addresses.isEmpty
    require(isReleased, of: view, "has ended and keeps its sandbox's addresses", invariant: .leftovers)
    require(
      !machine.runtime.hasVolumes(of: pod.uid), of: view, "has ended and keeps its volumes",
      invariant: .leftovers)
  }
}

extension PodFacts {
  /// The UID by which the runtime knows it. That of a static pod is not its mirror pod's.
  fileprivate var runtimeUID: String {
    json.optionalString(at: "metadata", "annotations", "kubernetes.io/config.mirror") ?? uid
  }
}
