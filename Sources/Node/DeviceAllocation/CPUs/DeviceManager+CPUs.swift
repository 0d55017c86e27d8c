internal import KubeHelpers
internal import KubeObject
package import KubeTypes

/// Under the static policy, exclusive CPUs are requested, recorded and freed together with a pod's devices.
///
/// Unlike a device, a CPU can be taken from a running container. So where the checkpoint is lost or no longer suits the
/// machine, running pods simply get CPUs anew. Upstream's kubelet does that only after the file has been deleted.
extension DeviceManager {
  /// Adds a request for each container of a Guaranteed pod that wants whole CPUs, and keeps the containers' order.
  package func addingCPUs(of pod: Pod, to requests: [DeviceRequest]) -> [DeviceRequest] {
    guard cpuPolicy != nil, pod.qualityOfService == .guaranteed,
      pod.spec.resources.map({ $0.requests.isEmpty && $0.limits.isEmpty }) ?? true
    else { return requests }
    let devices = Dictionary(grouping: requests, by: \.container)
    return DeviceRequest.containers(of: pod).flatMap { container, isInitializer in
      let millicores = Int(container.resources.requests[DeviceRequest.cpu]?.milliValue ?? 0)
      let cpus = DeviceRequest(
        container: container.name, resource: DeviceRequest.cpu, count: millicores / 1000,
        isInitializer: isInitializer)
      return (millicores > 0 && millicores.isMultiple(of: 1000) ? [cpus] : [])
        + devices[container.name, default: []]
    }
  }

  package func exclusiveCPUs(ofPod uid: String, container: String) -> Set<Int> {
    claims[uid]?.cpus[container] ?? []
  }

  var cpuCheckpoint: CPUCheckpoint? {
    cpuPolicy.map {
      CPUCheckpoint(
        shared: $0.sharedPool(besides: heldCPUs { _ in true }),
        exclusive: claims.mapValues(\.cpus).filter { !$0.value.isEmpty })
    }
  }

  mutating func restoreCPUs(from checkpoint: CPUCheckpoint?) {
    guard var free = cpuPolicy?.allocatable else { return }
    for (uid, containers) in (checkpoint?.exclusive ?? [:]).sorted(by: { $0.key < $1.key })
    where free.isSuperset(of: containers.values.joined()) {
      claims[uid, default: Claim(phase: .recorded)].cpus = containers
      free.subtract(containers.values.joined())
    }
    // The host learns the shared pool from this first checkpoint.
    version += 1
  }

  /// Keeps the recorded CPUs of a pod that was just added. One that runs already gets what it lacks if that is free,
  /// and otherwise stays in the shared pool.
  mutating func adoptCPUs(of uid: String) {
    guard let cpuPolicy, let claim = claims[uid] else { return }
    for request in claim.pending where request.isForCPUs {
      if claim.cpus[request.container]?.count == request.count {
        complete(request, of: uid)
        continue
      }
      if claims[uid]?.cpus.removeValue(forKey: request.container) != nil { version += 1 }
      guard claim.phase == .inherited else { continue }
      if case .pin(let cpus) = step(forCPUs: request, of: uid, cpuPolicy) {
        pin(cpus, for: request, of: uid)
      } else {
        complete(request, of: uid)
      }
    }
  }

  func step(forCPUs request: DeviceRequest, of uid: String, _ policy: CPUPolicy) -> Step {
    let free = policy.allocatable.subtracting(heldCPUs { _ in true })
    let reusable = reusableCPUs(of: uid)
    guard let rejection = policy.obstacle(to: request.count, among: free, reusable: reusable.count) else {
      let nodes = claims[uid]?.nodes[request.container] ?? []
      return .pin(policy.choose(request.count, among: free.union(reusable), on: nodes))
    }
    let later = free.union(heldCPUs(where: \.mayLeave))
    return policy.obstacle(to: request.count, among: later, reusable: reusable.count) == nil
      ? .wait("waiting for pods that are ending to give up their CPUs") : .reject(rejection)
  }

  mutating func pin(_ cpus: Set<Int>, for request: DeviceRequest, of uid: String) {
    assert(cpus.count == request.count, "too few CPUs were free")
    assert(
      cpus.subtracting(reusableCPUs(of: uid)).isDisjoint(with: heldCPUs { _ in true }), "a CPU is given twice"
    )
    version += 1
    claims[uid]?.cpus[request.container] = cpus
    claims[uid]?.version = version
    complete(request, of: uid)
  }

  func heldCPUs(where matches: (Claim.Phase) -> Bool) -> Set<Int> {
    Set(claims.values.filter { matches($0.phase) }.flatMap(\.cpus.values).joined())
  }

  /// Those of the pod's init containers that no sidecar or regular container has taken over.
  func reusableCPUs(of uid: String) -> Set<Int> {
    guard let claim = claims[uid] else { return [] }
    let kept = claim.cpus.filter { !claim.initializers.contains($0.key) }
    return Set(claim.cpus.values.joined()).subtracting(kept.values.joined())
  }
}
