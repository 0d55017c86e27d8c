/// Under a topology policy, a container's NUMA nodes are chosen before it gets its first CPU or device. From then until
/// its pod has everything, other pods wait, because they could take what the choice has counted on.
extension DeviceManager {
  /// The pod for which the others wait.
  var aligningPod: String? {
    guard topologyPolicy != nil else { return nil }
    return queue.first {
      claims[$0]?.phase == .starting && claims[$0]?.nodes.isEmpty == false && nextRequest(of: $0) != nil
    }
  }

  /// Returns whether the request may be met now. Otherwise its pod waits, or has been rejected.
  mutating func align(_ request: DeviceRequest, of uid: String, waits: inout [String: String?]) -> Bool {
    guard let policy = topologyPolicy, let claim = claims[uid] else { return true }
    guard aligningPod ?? uid == uid else { return false }
    // What a pod had before a reboot is only confirmed.
    let isRecorded = claim.assignments.contains {
      ($0.container, $0.resource) == (request.container, request.resource)
    }
    guard claim.phase == .starting, claim.nodes[request.container] == nil, !isRecorded else { return true }
    // A pod that waits for a plugin does so before its turn, so that it holds up nobody.
    for other in claim.pending where !other.isForCPUs && mayHavePlugin(other.resource) {
      guard case .wait(let reason) = step(for: other, of: uid, preferred: nil) else { continue }
      warn(uid, reason)
      return false
    }
    let scope = claim.requests.filter { policy.alignsWholePods || $0.container == request.container }
    if let nodes = policy.choose(hints(for: scope, of: uid, policy) { _ in true }) {
      for each in scope { claims[uid]?.nodes[each.container] = nodes }
      return true
    }
    if policy.choose(hints(for: scope, of: uid, policy) { !$0.mayLeave }) == nil {
      reject(uid, .misaligned)
    } else {
      let reason = "waiting for pods that are ending to make room on a NUMA node"
      for each in scope { waits[each.resource] = .some(reason) }
      warn(uid, reason)
    }
    return false
  }

  /// Only the CPUs and devices of pods in a phase that `holds` count as taken.
  private func hints(
    for scope: [DeviceRequest], of uid: String, _ policy: TopologyPolicy, holds: (Claim.Phase) -> Bool
  ) -> [TopologyHints] {
    let containers = Set(scope.map(\.container))
    return Dictionary(grouping: scope, by: \.resource).compactMap { resource, requests in
      let units =
        resource == DeviceRequest.cpu
        ? cpuUnits(for: containers, of: uid, taken: heldCPUs(where: holds))
        : deviceUnits(resource, for: containers, of: uid, taken: heldIDs(of: resource, where: holds))
      return TopologyHints(count: Self.peak(of: requests), units: units, machineNodes: policy.nodes)
    }
  }

  private func cpuUnits(for containers: Set<String>, of uid: String, taken: Set<Int>) -> [TopologyHints.Unit]
  {
    guard let cpuPolicy else { return [] }
    let own = reusableCPUs(of: uid).union(containers.flatMap { exclusiveCPUs(ofPod: uid, container: $0) })
    let free = cpuPolicy.allocatable.subtracting(taken)
    return cpuPolicy.machine.cpus.map {
      .init(
        nodes: NUMANodes(ids: [$0.node]),
        state: own.contains($0.id) ? .own : free.contains($0.id) ? .free : .taken)
    }
  }

  private func deviceUnits(
    _ resource: String, for containers: Set<String>, of uid: String, taken: Set<String>
  ) -> [TopologyHints.Unit] {
    let assigned = assignments(ofPod: uid).filter { $0.resource == resource }
    let own = Set(reusableIDs(among: assigned, of: uid))
      .union(assigned.filter { containers.contains($0.container) }.flatMap(\.devices.keys))
    return (resources[resource]?.list.devices ?? [:]).map { id, device in
      let isFree = device.isHealthy && !taken.contains(id)
      return .init(
        nodes: NUMANodes(ids: device.numaNodes), state: own.contains(id) ? .own : isFree ? .free : .taken)
    }
  }

  /// The most that these containers need at one time.
  private static func peak(of requests: [DeviceRequest]) -> Int {
    var (lasting, peak): (Int128, Int128) = (0, 0)
    for request in requests {
      peak = max(peak, lasting + Int128(request.count))
      if !request.isInitializer { lasting += Int128(request.count) }
    }
    return Int(clamping: peak)
  }
}
