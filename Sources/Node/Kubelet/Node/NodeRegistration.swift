internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Creates the Node, and keeps the kubelet's part of it up to date.
///
/// As with upstream's kubelet, a node that is deleted stays away until the kubelet is restarted.
struct NodeRegistration: Sendable {
  let description: NodeDescription
  /// Nil while the API has none.
  private(set) var node: Node?
  private(set) var podCIDRs: [CIDR] = []
  private(set) var hasCreatedNode = false
  var gate = RequestGate(.node)
  private var wasRegistered = false
  /// Labels are set once after a start. From then on they are the operator's.
  private var hasSetLabels = false
  private var sentVersion = ""

  init(_ description: NodeDescription) { self.description = description }

  mutating func observe(_ new: Node?, _ effects: inout KubeletEffects) {
    if new == nil, node != nil {
      effects.logs.append((.warning, "the Node has been deleted; restart this process to register it again"))
    }
    node = new
    if let spec = new?.spec {
      wasRegistered = true
      podCIDRs = (spec.podCIDRs.isEmpty ? [spec.podCIDR] : spec.podCIDRs).compactMap { CIDR($0) }
    }
    gate.objectChanged(&effects)
  }

  mutating func takeRequest(volumesInUse: [String], now: Timestamp) -> APIRequest? {
    guard gate.take(), let request = nextRequest(volumesInUse: volumesInUse, now: now) else { return nil }
    sentVersion = node?.resourceVersion ?? ""
    gate.send()
    return request
  }

  private mutating func nextRequest(volumesInUse: [String], now: Timestamp) -> APIRequest? {
    guard let node else {
      guard !wasRegistered else { return nil }
      hasCreatedNode = true
      return .create(description.node(now: now))
    }
    if !hasSetLabels {
      let labels = description.allLabels
      hasSetLabels = labels.allSatisfy { node.labels[$0.key] == $0.value }
      if !hasSetLabels { return .patch(node, .merge, ["metadata": ["labels": labels.fieldJSON]]) }
    }
    let status = description.status(of: node, volumesInUse: volumesInUse, now: now)
    return status == node.status ? nil : .updateStatus(node.with { $0.status = status })
  }

  mutating func receive(_ response: APIResponse, at uptime: Duration, _ effects: inout KubeletEffects) {
    let outcome = RequestGate.Outcome(response, sentVersion: sentVersion)
    if outcome == .failed, gate.failures == 0, case .failure(let status) = response {
      effects.logs.append((.warning, "cannot write the Node, and keeps trying: \(status.message)"))
    }
    gate.finish(outcome, at: uptime, &effects)
  }
}
