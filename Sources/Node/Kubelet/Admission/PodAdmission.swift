internal import DeviceAllocation
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The resources and host ports that a node's pods hold, and the check of a new pod against them. It is the
/// last guard against a scheduler with a stale cache, and the only one for pods that name their node.
struct PodAdmission: Sendable {
  /// By pod UID. CPU is in millicores.
  private var requests: [String: [Amount]] = [:]
  private var ports: [String: [HostPort]] = [:]
  private var totals: [String: Int128] = [:]

  struct Shortage: Sendable {
    var resource: String
    var requested: Int64
    var used: Int128
    var capacity: Int64

    var failure: PodWorker.Failure {
      PodWorker.Failure(
        reason: "OutOf" + resource,
        message: "Node didn't have enough resource: \(resource), requested: \(requested), "
          + "used: \(used), capacity: \(capacity)")
    }
  }

  private struct Amount: Sendable {
    var resource: String
    var value: Int64
  }

  /// Counts the pod, or updates what it holds.
  mutating func reserve(_ pod: Pod) {
    release(pod.uid)
    let amounts = Self.amounts(of: pod)
    for amount in amounts { totals[amount.resource, default: 0] += Int128(amount.value) }
    requests[pod.uid] = amounts
    let hostPorts = pod.spec.hostPorts
    if !hostPorts.isEmpty { ports[pod.uid] = hostPorts }
  }

  /// Returns whether the pod held anything.
  @discardableResult
  mutating func release(_ uid: String) -> Bool {
    guard let amounts = requests.removeValue(forKey: uid) else { return false }
    for amount in amounts { totals[amount.resource, default: 0] -= Int128(amount.value) }
    ports[uid] = nil
    return true
  }

  /// Why the pod cannot run on the node however much room that has, or nil if it can.
  func mismatch(of pod: Pod, with node: Node) -> PodWorker.Failure? {
    func predicate(_ name: String, _ problem: String) -> PodWorker.Failure {
      PodWorker.Failure(reason: name, message: "Predicate \(name) failed: \(problem)")
    }
    let spec = pod.spec
    if let system = spec.os?.name, system != NodeDescription.operatingSystem {
      return PodWorker.Failure(
        reason: "PodOSNotSupported", message: "Failed to admit pod as the OS field doesn't match node OS")
    }
    guard NodeMatcher(requiredBy: spec).matches(node) else {
      return predicate("NodeAffinity", "node(s) didn't match Pod's node affinity/selector")
    }
    if isTaken(anyOf: spec.hostPorts) {
      return predicate("NodePorts", "node(s) didn't have free ports for the requested pod ports")
    }
    if spec.tolerations.firstUntolerated(of: node.spec.taints, effects: [.noExecute]) != nil {
      return predicate("TaintToleration", "node(s) had taints that the pod didn't tolerate")
    }
    return nil
  }

  /// What the node lacks for the pod, beside what the pod holds already.
  func shortage(for pod: Pod, allocatable: FieldMap<Quantity>) -> Shortage? {
    for amount in Self.amounts(of: pod) {
      let stated = allocatable[amount.resource].map { Self.value($0, of: amount.resource) }
      // An extended resource that the node does not know may be one of the whole cluster.
      if stated == nil, amount.resource.contains("/") { continue }
      let held = held(by: pod.uid, of: amount.resource)
      let used = (totals[amount.resource] ?? 0) - Int128(held)
      guard amount.value > held, used + Int128(amount.value) > Int128(stated ?? 0) else { continue }
      return Shortage(resource: amount.resource, requested: amount.value, used: used, capacity: stated ?? 0)
    }
    return nil
  }

  /// The UIDs of the pods whose end makes room for a critical one, or none if that cannot be done. Pods of a
  /// higher quality of service are spared as far as possible, and so are larger ones.
  func victims(for pod: Pod, among candidates: [Pod], allocatable: FieldMap<Quantity>) -> [String] {
    guard let resource = shortage(for: pod, allocatable: allocatable)?.resource else { return [] }
    func suffices(_ victims: [String]) -> Bool {
      var rest = self
      for uid in victims { rest.release(uid) }
      return rest.shortage(for: pod, allocatable: allocatable) == nil
    }
    let classes: [QualityOfService] = [.guaranteed, .burstable, .bestEffort]
    let ranks = candidates.map {
      (classes.firstIndex(of: $0.qualityOfService) ?? 0, -held(by: $0.uid, of: resource), $0.uid)
    }
    var victims = ranks.sorted(by: <).map(\.2)
    guard suffices(victims) else { return [] }
    for uid in victims where suffices(victims.filter { $0 != uid }) { victims.removeAll { $0 == uid } }
    return victims
  }

  /// Pods can have thousands of ports each, so not every pair is compared: a port that is held can conflict only
  /// with its equal, or with the widest of those that are wanted under its number.
  private func isTaken(anyOf wanted: [HostPort]) -> Bool {
    guard !wanted.isEmpty else { return false }
    func key(_ port: HostPort) -> String { "\(port.number)/\(port.transport)" }
    let exact = Set(wanted)
    let widest = Dictionary(wanted.map { (key($0), $0) }) { $0.isOnAllAddresses ? $0 : $1 }
    return ports.values.joined().contains {
      exact.contains($0) || widest[key($0)]?.conflicts(with: $0) == true
    }
  }

  private func held(by uid: String, of resource: String) -> Int64 {
    requests[uid]?.first { $0.resource == resource }?.value ?? 0
  }

  private static func amounts(of pod: Pod) -> [Amount] {
    let claimed = pod.claimedResources
    let requests = pod.requests().filter { $0.value.sign > 0 && !claimed.contains($0.key) }.sorted {
      $0.key < $1.key
    }
    // A full node must still delete volumes, and the scheduler has set no place aside for a helper. The provisioner
    // runs only a few at a time, and they take no pod address.
    let place = LocalPathPod.job(of: pod) == nil ? [Amount(resource: "pods", value: 1)] : []
    return place
      + requests.map { Amount(resource: $0.key, value: value($0.value, of: $0.key)) }
  }

  private static func value(_ quantity: Quantity, of resource: String) -> Int64 {
    resource == "cpu" ? quantity.milliValue : quantity.value
  }
}
