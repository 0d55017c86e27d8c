internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Gives each Service of type LoadBalancer without a class the provider's load balancer, and keeps the Service until
/// that is removed.
///
/// Every write has the resource version as its precondition. The finalizer is written through the status subresource,
/// so the controller needs no permission to change a spec.
struct ServiceController: Reconciler {
  static let finalizer = "service.kubernetes.io/load-balancer-cleanup"

  let name = "service-lb-controller"
  let serviceAccount = ""
  let eventSource = "service-controller"
  let queueName = "service"
  let provider: any LoadBalancerProvider

  func register(_ watches: inout Watches) {
    watches.watch(Service.self) { _, new, _ in
      guard let new, new.wantsLoadBalancer || new.metadata.finalizers.contains(Self.finalizer) else {
        return []
      }
      return [new.key]
    }
    provider.register(&watches)
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var service = context.cache.get(Service.self, key) else { return plan }
    switch (service.wantsLoadBalancer, service.metadata.finalizers.contains(Self.finalizer)) {
    case (true, false):
      service.metadata.finalizers.append(Self.finalizer)
      let event = SuccessEvent(service, reason: "EnsuringLoadBalancer", message: "Ensuring load balancer")
      plan.send(.updateStatus(service), onSuccess: event)
    case (true, true):
      ensure(service, in: context, plan: &plan)
    case (false, true):
      guard let status = provider.removeLoadBalancer(of: service, in: context, plan: &plan) else { break }
      service.status = status
      service.metadata.finalizers.removeAll { $0 == Self.finalizer }
      let event = SuccessEvent(service, reason: "DeletedLoadBalancer", message: "Deleted load balancer")
      plan.send(.updateStatus(service), onSuccess: event)
    case (false, false):
      break
    }
    return plan
  }

  private func ensure(_ service: Service, in context: ReconcileContext, plan: inout Plan) {
    guard let state = provider.ensureLoadBalancer(of: service, in: context, plan: &plan),
      state.status != service.status
    else { return }
    let event =
      if let problem = state.problem {
        SuccessEvent(
          service, .warning, reason: "SyncLoadBalancerFailed",
          message: "Error syncing load balancer: \(problem)")
      } else if state.status.loadBalancer == service.status.loadBalancer {
        SuccessEvent(service, reason: "UpdatedLoadBalancer", message: "Updated load balancer with new hosts")
      } else {
        SuccessEvent(service, reason: "EnsuredLoadBalancer", message: "Ensured load balancer")
      }
    plan.send(.updateStatus(service.with { $0.status = state.status }), onSuccess: event)
  }
}

extension Service {
  /// A Service with a class belongs to the controller of that class.
  var wantsLoadBalancer: Bool { spec.type == "LoadBalancer" && spec.loadBalancerClass == nil && !isDeleting }
}
