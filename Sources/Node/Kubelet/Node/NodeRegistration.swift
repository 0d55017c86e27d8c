internal import ControllerRuntime
internal import DeviceAllocation
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Creates the Node, and keeps the kubelet's part of it up to date.
///
/// As with upstream's kubelet, a node that is deleted stays away until the kubelet is restarted. One that is gone
/// without a deletion, as after a restore of an older backup, is registered again at once.
struct NodeRegistration: Sendable {
  /// Tells the resources of device plugins from those that others have added, also if the checkpoint is lost.
  static let deviceAnnotation = "tern.dev/device-plugin-resources"
  /// An object's annotations may have 256 KiB, and a resource's name about 300 bytes.
  static let maxAnnotatedResources = 256

  let description: NodeDescription
  /// Nil while the API has none.
  private(set) var node: Node?
  private(set) var podCIDRs: [CIDR] = []
  /// Pods with these addresses cannot be reached, since the Node has got another range.
  private(set) var staleAddresses: Set<IPAddress> = []
  private(set) var hasCreatedNode = false
  var health = NodeHealth()
  /// See `BootGate`.
  var withholdsStatus = false
  /// By the resources of device plugins.
  var deviceAmounts: [String: DeviceManager.Amount] = [:]
  /// Nothing is written before the API has said whether it has the Node.
  private var hasObservedNode = false
  private var gate = RequestGate(.node)
  private var wasRegistered = false
  /// Labels and annotations are set once after a start. From then on they are the operator's.
  private var hasSetLabels = false
  private var sentVersion = ""
  /// The API server leaves out an address while another ready node has it, so it is reported again at this uptime.
  private var addressRetry: Duration?

  init(_ description: NodeDescription) {
    self.description = description
  }

  /// What the serving certificate needs if a cloud owns the Node's addresses: the one that the API server dials, and
  /// the kubelet's own. Upstream asks for all, but a single one that nodes share would keep the approver from acting.
  var servingAddresses: [IPAddress] {
    guard let node, let dialed = node.hostAddresses.first else { return [] }
    let listed = node.ipAddresses
    return [dialed] + description.addresses.filter { $0 != dialed && listed.contains($0) }
  }

  /// The Node as it is registered.
  func newNode(at time: ComponentTime) -> Node {
    description.node.with { $0.status = status(of: $0, volumesInUse: [], at: time) }
  }

  mutating func markDirty(_ effects: inout KubeletEffects) {
    if hasObservedNode { gate.markDirty(&effects) }
  }

  mutating func wake(at uptime: Duration, _ effects: inout KubeletEffects) {
    gate.wake(at: uptime, &effects)
    if health.outageStart != nil || addressRetry != nil { markDirty(&effects) }
  }

  /// Precedes `observe` if a list lacks the Node.
  mutating func noteLoss(_ effects: inout KubeletEffects) {
    guard node.take() != nil else { return }
    wasRegistered = false
    effects.logs.append(
      (.warning, "the API no longer has the Node, as after a restore, so it is registered again"))
  }

  /// Precedes `observe`. It is the stored Node that counts, so a write that is repeated makes one Event.
  func statusEvents(for new: Node) -> [RecordedEvent] {
    guard let old = node else { return [] }
    // KubeletHasDiskPressure is announced as NodeHasDiskPressure. Other reasons are those of other writers.
    let writer = "Kubelet"
    var reasons = new.status.conditions.filter { $0.status != .unknown }.compactMap { condition in
      let former = old.status.conditions.first { $0.type == condition.type }
      let isOwnChange =
        former != nil && former?.status != condition.status && condition.reason.hasPrefix(writer)
      return isOwnChange ? "Node" + condition.reason.dropFirst(writer.count) : nil
    }
    if old.spec.unschedulable != new.spec.unschedulable {
      reasons.append(new.spec.unschedulable ? "NodeNotSchedulable" : "NodeSchedulable")
    }
    return reasons.map { reason in
      var event = RecordedEvent(
        new, .normal, reason: reason, message: "Node \(new.name) status is now: \(reason)", source: "kubelet")
      event.host = new.name
      return event
    }
  }

  mutating func observe(_ new: Node?, _ effects: inout KubeletEffects) {
    if new == nil, node != nil {
      effects.logs.append((.warning, "the Node has been deleted; restart this process to register it again"))
    }
    (node, hasObservedNode, staleAddresses) = (new, true, new?.stalePodAddresses ?? [])
    if let spec = new?.spec {
      wasRegistered = true
      let ranges = (spec.podCIDRs.isEmpty ? [spec.podCIDR] : spec.podCIDRs).compactMap { CIDR($0) }
      if exchange(&podCIDRs, with: ranges) != ranges { effects.podCIDRs = ranges }
    }
    gate.objectChanged(&effects)
  }

  mutating func takeRequest(volumesInUse: [String], at time: ComponentTime) -> APIRequest? {
    guard gate.take(), let request = nextRequest(volumesInUse: volumesInUse, at: time) else { return nil }
    sentVersion = node?.resourceVersion ?? ""
    gate.send()
    return request
  }

  private mutating func nextRequest(volumesInUse: [String], at time: ComponentTime) -> APIRequest? {
    guard let node else {
      guard !wasRegistered else { return nil }
      hasCreatedNode = true
      return .create(newNode(at: time))
    }
    if !hasSetLabels {
      let (labels, annotations) = (description.allLabels, description.annotations)
      hasSetLabels =
        labels.allSatisfy { node.labels[$0.key] == $0.value }
        && annotations.allSatisfy { node.annotations[$0.key] == $0.value }
      if !hasSetLabels {
        return .patch(
          node, .merge, ["metadata": ["labels": labels.fieldJSON, "annotations": annotations.fieldJSON]])
      }
    }
    guard health.runtime != nil, !withholdsStatus else { return nil }
    let status = status(of: node, volumesInUse: volumesInUse, at: time)
    // The annotation is written with the status, so the Node never offers a plugin's resource without it.
    let names = deviceAmounts.keys.sorted().prefix(Self.maxAnnotatedResources)
    let resources: String? = names.isEmpty ? nil : names.joined(separator: ",")
    let isAnnotated = node.annotations[Self.deviceAnnotation] == resources
    guard status != node.status || !isAnnotated else { return nil }
    var fields: [(path: String, value: JSONValue)] = [
      ("/metadata/resourceVersion", .string(node.resourceVersion)), ("/status", status.json),
    ]
    if !isAnnotated {
      let updated = node.with { $0.metadata.annotations[Self.deviceAnnotation] = resources }
      fields.append(("/metadata/annotations", updated.annotations.fieldJSON))
    }
    // A patch, as upstream's kubelet sends. Admission precedes the check of the version, so an update with outdated
    // taints or labels would be forbidden, and not in conflict.
    let patch = fields.map { path, value -> JSONValue in ["op": "add", "path": .string(path), "value": value]
    }
    return .patch(Node.resource, node.key, uid: "", .json, .array(patch), subresource: "status")
  }

  private func status(of node: Node, volumesInUse: [String], at time: ComponentTime) -> NodeStatus {
    var status = description.status(of: node)
    for (resource, amount) in deviceAmounts.sorted(by: { $0.key < $1.key }) {
      status.capacity[resource] = Quantity(Int64(amount.capacity))
      status.allocatable[resource] = Quantity(Int64(amount.allocatable))
    }
    status.volumesInUse = volumesInUse
    health.update(&status, hostFeatures: description.declaredFeatures, now: time.now, uptime: time.uptime)
    return status
  }

  mutating func receive(_ response: APIResponse, at uptime: Duration, _ effects: inout KubeletEffects) {
    let outcome = RequestGate.Outcome(response, sentVersion: sentVersion)
    if outcome == .failed, gate.failures == 0, case .failure(let status) = response {
      effects.logs.append((.warning, "cannot write the Node, and keeps trying: \(status.message)"))
    }
    if outcome == .settled, let node, description.status(of: node).addresses != node.status.addresses,
      (addressRetry ?? uptime) <= uptime
    {
      if addressRetry == nil {
        let advice = "delete the Node that has it if that is out of date, or set --node-ip to another"
        effects.logs.append((.warning, "the API server does not accept this node's address; \(advice)"))
      }
      let retry = uptime + .seconds(5)
      addressRetry = retry
      effects.timers.append((.node, retry))
    }
    gate.finish(outcome, at: uptime, &effects)
  }
}
