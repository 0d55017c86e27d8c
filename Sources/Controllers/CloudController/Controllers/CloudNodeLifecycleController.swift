internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Taints a Node that is not ready while its machine is shut down, and deletes it once the machine is removed.
struct CloudNodeLifecycleController: Reconciler {
  static let shutdownTaint = "node.cloudprovider.kubernetes.io/shutdown"

  let name = "cloud-node-lifecycle-controller"
  let serviceAccount = ""
  let provider: any CloudProvider

  func register(_ watches: inout Watches) { watches.reconcile(Node.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var node = context.cache.get(Node.self, key), !node.isDeleting else { return plan }
    let isTainted = node.spec.taints.contains { $0.key == Self.shutdownTaint }
    switch node.isReady ? .running : provider.powerState(of: node) {
    case .running where isTainted && node.isReady:
      node.spec.taints.removeAll { $0.key == Self.shutdownTaint }
      plan.send(.update(node))
    case .shutDown where !isTainted:
      node.spec.taints.append(
        Taint.with {
          $0.key = Self.shutdownTaint
          $0.effect = .noSchedule
        })
      plan.send(.update(node))
    case .removed:
      let message = "Deleting node \(node.name) because it does not exist in the cloud provider"
      plan.send(
        .delete(node, ifUnchanged: true),
        onSuccess: SuccessEvent(node, reason: "DeletingNode", message: message))
    case .running, .shutDown:
      break
    }
    return plan
  }
}
