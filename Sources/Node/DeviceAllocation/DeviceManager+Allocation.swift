/// Each resource serves its pods one container at a time, in the order of their admission, since some plugins
/// can tell only by that order which pod an `Allocate` is for.
///
/// A container first takes over the devices of its pod's earlier init containers, then gets the free ones that
/// the plugin prefers, then those with the lowest IDs. So with an init container that wants two devices, a sidecar
/// that wants one and a regular container that wants two, they get {a, b}, {a} and {b, c}.
///
/// Upstream rejects a pod whose plugin is away, and counts the devices of a deleted pod as free while its
/// containers still run. Here the pod waits in both cases. The messages of failures are upstream's.
extension DeviceManager {
  enum Step {
    case confirm
    case call(PluginCall.Operation)
    /// The reason is nil if it is only another pod's turn.
    case wait(String?)
    case fail(String)
    case pin(Set<Int>)
    case reject(PodRejection)
  }

  /// Takes all steps that are possible now.
  mutating func advance() {
    // Pods do not pass one that waits for the same resource.
    var waits: [String: String?] = [:]
    if let aligningPod { advance(aligningPod, waits: &waits) }
    for uid in queue { advance(uid, waits: &waits) }
    queue.removeAll { uid in claims[uid].map { $0.phase != .starting && $0.pending.isEmpty } ?? true }
    saveIfDue()
  }

  private mutating func advance(_ uid: String, waits: inout [String: String?]) {
    while claims[uid]?.phase == .starting || claims[uid]?.phase == .started,
      let request = nextRequest(of: uid)
    {
      if let reason = waits[request.resource] { return warn(uid, reason) }
      guard align(request, of: uid, waits: &waits) else { return }
      switch step(for: request, of: uid, preferred: nil) {
      case .confirm: complete(request, of: uid)
      case .call(let operation): return call(operation, for: request, of: uid)
      case .wait(let reason): waits[request.resource] = .some(reason)
      case .fail(let message): fail(request, of: uid, message)
      case .pin(let cpus): pin(cpus, for: request, of: uid)
      case .reject(let rejection):
        counts.pinningRequests += 1
        counts.pinningErrors += 1
        reject(uid, rejection)
      }
    }
    guard let claim = claims[uid], claim.phase == .starting else { return }
    guard claim.version <= savedVersion else {
      return warn(uid, saveError.map { "cannot record the pod's devices: \($0)" })
    }
    claims[uid]?.phase = .started
    outputs.append(.podChanged(uid: uid))
  }

  mutating func receive(_ result: PluginCall.Result, of call: PluginCall) {
    let (uid, name) = (call.podUID, call.resource)
    resources[name]?.hasCallInFlight = false
    guard claims[uid]?.phase != .leaving,
      let request = claims[uid]?.pending.first(where: {
        $0.container == call.container && $0.resource == name
      })
    else { return }
    switch (result, call.operation) {
    case (.failed(let message), _):
      fail(request, of: uid, message)
    case (.preferred(let ids), _):
      // The devices may have changed in the meantime. Any other step is taken in the pod's turn.
      if case .call(let operation) = step(for: request, of: uid, preferred: ids) {
        self.call(operation, for: request, of: uid)
      }
    case (.allocated(let response), .allocate(let ids)):
      let devices = ids.map { ($0, resources[name]?.list.devices[$0]?.numaNodes ?? []) }
      claims[uid]?.assignments.append(
        DeviceAssignment(
          container: call.container, resource: name, devices: Dictionary(uniqueKeysWithValues: devices),
          response: response))
      version += 1
      claims[uid]?.version = version
      complete(request, of: uid)
      outputs.append(.podChanged(uid: uid))
    case (.allocated, .prefer):
      preconditionFailure("the result belongs to another call")
    }
  }

  func nextRequest(of uid: String) -> DeviceRequest? {
    claims[uid]?.pending.first { $0.isForCPUs || mayHavePlugin($0.resource) }
  }

  func step(for request: DeviceRequest, of uid: String, preferred: [String]?) -> Step {
    if request.isForCPUs, let cpuPolicy { return step(forCPUs: request, of: uid, cpuPolicy) }
    let name = request.resource
    if resources[name] == nil, mayHavePlugin(name) { return .wait(Self.waitForNode(about: name)) }
    guard let resource = resources[name], resource.state != .expired else {
      return .fail("cannot allocate unregistered device \(name)")
    }
    guard case .served(let hasPreferences) = resource.state else {
      return .wait("waiting for the device plugin of \(name) to register")
    }
    let own = claims[uid]?.assignments.filter { $0.resource == name } ?? []
    if let recorded = own.first(where: { $0.container == request.container }) {
      return recorded.devices.keys.allSatisfy { resource.list.devices[$0]?.isHealthy == true }
        ? .confirm
        : .fail(
          "previously allocated devices are no longer healthy; cannot allocate unhealthy devices \(name)")
    }
    guard !resource.list.healthyIDs.isEmpty else {
      return .fail("no healthy devices present; cannot allocate unhealthy devices \(name)")
    }
    if resource.hasCallInFlight { return .wait(nil) }
    if let reason = doubt(about: name) { return .wait(reason) }
    var required = Array(reusableIDs(among: own, of: uid).prefix(request.count))
    var needed: Int { request.count - required.count }
    let taken = heldIDs(of: name) { _ in true }
    var free = resource.list.healthyIDs.filter { !taken.contains($0) }
    guard free.count >= needed else {
      let leaving = heldIDs(of: name, where: \.mayLeave)
      return free.count + leaving.count(where: { resource.list.devices[$0]?.isHealthy == true }) >= needed
        ? .wait("waiting for pods that are ending to give up their devices of \(name)")
        : .fail(
          "requested number of devices unavailable for \(name). Requested: \(needed), Available: \(free.count)"
        )
    }
    if let nodes = claims[uid]?.nodes[request.container] {
      func isNear(_ id: String) -> Bool {
        !nodes.isDisjoint(with: NUMANodes(ids: resource.list.devices[id]?.numaNodes ?? []))
      }
      let near = free.filter(isNear)
      (required, free) =
        near.count > needed ? (required, near) : (required + near, free.filter { !isNear($0) })
    }
    if hasPreferences, preferred == nil, needed > 0 {
      return .call(.prefer(available: required + free, required: required, count: request.count))
    }
    // A plugin may name devices that were not offered, or one twice.
    var unchosen = Set(free)
    let ranked = ((preferred ?? []) + free).filter { unchosen.remove($0) != nil }
    return .call(.allocate(required + ranked.prefix(needed)))
  }

  func reusableIDs(among assignments: [DeviceAssignment], of uid: String) -> [String] {
    var (reusable, kept) = (Set<String>(), Set<String>())
    for assignment in assignments {
      if claims[uid]?.initializers.contains(assignment.container) == true {
        reusable.formUnion(assignment.devices.keys)
      } else {
        kept.formUnion(assignment.devices.keys)
      }
    }
    return reusable.subtracting(kept).sorted()
  }

  func heldIDs(of resource: String, where matches: (Claim.Phase) -> Bool) -> Set<String> {
    var ids: Set<String> = []
    for claim in claims.values where matches(claim.phase) {
      for assignment in claim.assignments where assignment.resource == resource {
        ids.formUnion(assignment.devices.keys)
      }
    }
    return ids
  }

  private mutating func call(_ operation: PluginCall.Operation, for request: DeviceRequest, of uid: String) {
    resources[request.resource]?.hasCallInFlight = true
    let call = PluginCall(
      resource: request.resource, podUID: uid, container: request.container, operation: operation)
    outputs.append(.effect(.call(call)))
  }

  mutating func complete(_ request: DeviceRequest, of uid: String) {
    guard let index = claims[uid]?.pending.firstIndex(of: request) else { return }
    claims[uid]?.pending.remove(at: index)
    if request.isForCPUs { counts.pinningRequests += 1 }
  }

  /// A pod that started before the resource had a plugin keeps the containers that it has.
  private mutating func fail(_ request: DeviceRequest, of uid: String, _ message: String) {
    guard claims[uid]?.phase == .starting else {
      let refused = claims[uid]?.pending.filter { $0.resource == request.resource } ?? []
      claims[uid]?.refusals += refused.map { ($0, message) }
      claims[uid]?.pending.removeAll { $0.resource == request.resource }
      return warn(uid, message)
    }
    refuseAdmission(of: uid)
    outputs.append(.podFailed(uid: uid, message))
  }

  mutating func reject(_ uid: String, _ rejection: PodRejection) {
    refuseAdmission(of: uid)
    outputs.append(.podRejected(uid: uid, rejection))
  }

  private mutating func refuseAdmission(of uid: String) {
    claims[uid]?.phase = .leaving
    claims[uid]?.pending = []
    if topologyPolicy != nil { counts.admissionErrors += 1 }
  }

  mutating func warn(_ uid: String, _ reason: String?) {
    guard let reason, claims[uid]?.warning != reason else { return }
    claims[uid]?.warning = reason
    outputs.append(.podWarned(uid: uid, reason))
  }
}
