internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Keeps an event on each Service of type LoadBalancer that has no address, also if no provider is in charge of it.
struct PendingServiceController: Reconciler {
  /// Another implementation gets this long to assign an address.
  private static let graceSeconds: Int64 = 10
  /// Events expire after an hour.
  private static let repeatSeconds: Int64 = 1800

  let name = "pending-service-controller"
  let serviceAccount = ""
  let eventSource = "service-controller"
  let hasProvider: Bool
  let hasExternalProvider: Bool

  func register(_ watches: inout Watches) {
    watches.watch(Service.self) { old, new, _ in
      guard let new, Self.isPending(new), old.map(Self.isPending) != true else { return [] }
      return [new.key]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let service = context.cache.get(Service.self, key), Self.isPending(service) else { return plan }
    // `ServiceController` records the first event of its own Services.
    let isProvided = hasProvider && service.wantsLoadBalancer
    let age = context.now.seconds - (service.metadata.creationTimestamp?.seconds ?? 0)
    let wait = (isProvided ? Self.repeatSeconds : Self.graceSeconds) - age
    plan.requeue(after: .seconds(wait > 0 ? wait : Self.repeatSeconds))
    if wait <= 0, let cause = isProvided ? service.addressCondition?.message : self.cause(for: service) {
      plan.event(
        service, .warning, reason: "LoadBalancerPending", message: "The Service has no address: \(cause)")
    }
    return plan
  }

  private func cause(for service: Service) -> String {
    if let name = service.spec.loadBalancerClass {
      return "no controller of the loadBalancerClass \(name) has assigned one"
    }
    return hasExternalProvider
      ? "the cloud's controller manager has not assigned one yet. If that lasts, see its log"
      : "the cluster has none to give. Set --load-balancer-pool or --node-load-balancers, as with `tern settings`"
  }

  private static func isPending(_ service: Service) -> Bool {
    service.spec.type == "LoadBalancer" && !service.isDeleting && service.status.loadBalancer.ingress.isEmpty
  }
}
