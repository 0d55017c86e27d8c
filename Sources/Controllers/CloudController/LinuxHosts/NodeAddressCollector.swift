internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Takes the nodes' addresses back from Services once `NodeLoadBalancers` is turned off and no provider follows it.
struct NodeAddressCollector: Reconciler {
  let name = "node-address-collector"
  let serviceAccount = ""

  func register(_ watches: inout Watches) {
    watches.watch(Service.self) { _, new, _ in
      guard let new, Self.isAbandoned(new) else { return [] }
      return [new.key]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var service = context.cache.get(Service.self, key), Self.isAbandoned(service) else { return plan }
    service.status = service.statusWithoutAddresses
    service.metadata.finalizers.removeAll { $0 == ServiceController.finalizer }
    plan.send(.updateStatus(service))
    return plan
  }

  private static func isAbandoned(_ service: Service) -> Bool {
    [AddressHolder.sharedReason, AddressHolder.unsharedReason].contains(service.addressCondition?.reason)
  }
}
