internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Completes the Nodes of kubelets that run with `--cloud-provider=external`, and keeps their addresses current.
/// It gives no provider ID to a Node that is meant for a cloud's own controller manager.
struct CloudNodeController: Reconciler {
  let name = "cloud-node-controller"
  let serviceAccount = ""
  let provider: any CloudProvider
  let hasExternalProvider: Bool

  func register(_ watches: inout Watches) { watches.reconcile(Node.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var node = context.cache.get(Node.self, key) else { return plan }
    if node.spec.providerID.isEmpty, hasExternalProvider || node.labels[ExternalCloud.label] != nil {
      return plan
    }
    let isUninitialized = node.spec.taints.contains { $0.key == ExternalCloud.uninitializedTaint }
    guard let machine = provider.machine(of: node) else {
      if isUninitialized, node.spec.providerID.isEmpty {
        let message = "The address of the node is not known. Start its kubelet with --node-ip."
        plan.log(.warning, "cannot initialize node \(node.name): its kubelet needs --node-ip")
        plan.event(node, .warning, reason: "UnknownAddress", message: message)
      }
      return plan
    }
    // The kubelet of any other node reports the addresses itself.
    guard isUninitialized || node.spec.providerID == machine.providerID else { return plan }
    if node.status.addresses != machine.addresses {
      // Before the taint goes, so that no pod lands on a node without an address.
      node.status.addresses = machine.addresses
      plan.send(.updateStatus(node))
    } else if isUninitialized {
      node.spec.providerID = machine.providerID
      node.spec.taints.removeAll { $0.key == ExternalCloud.uninitializedTaint }
      plan.send(
        .update(node), onSuccess: SuccessEvent(node, reason: "Synced", message: "Node synced successfully"))
    }
    return plan
  }
}
