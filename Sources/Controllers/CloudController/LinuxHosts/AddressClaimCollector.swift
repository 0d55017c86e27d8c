internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Returns addresses to the pool by deleting the claims that no Service can use any more.
///
/// The cached Service may be older than the claim, so only a live read decides.
struct AddressClaimCollector: Reconciler {
  let name = "load-balancer-address-controller"
  let serviceAccount = ""

  func register(_ watches: inout Watches) {
    watches.index(AddressClaim.byService)
    watches.watch(IPAddressObject.self) { _, new, _ in
      guard let new, AddressClaim(new) != nil else { return [] }
      return [new.key]
    }
    watches.watch(Service.self) { old, new, cache in
      (new ?? old).map { cache.keys(AddressClaim.byService, $0.key.description) } ?? []
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<IPAddressObject> {
    var plan = ReconcilePlan<IPAddressObject>()
    guard let object = context.cache.get(IPAddressObject.self, key), let claim = AddressClaim(object),
      context.cache.get(Service.self, claim.service).map(claim.isUsable) != true
    else { return plan }
    plan.send(.get(Service.resource, claim.service))
    plan.resume(at: object)
    return plan
  }

  func resume(
    _ key: ObjectKey, at object: IPAddressObject, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<IPAddressObject> {
    var plan = ReconcilePlan<IPAddressObject>()
    guard let claim = AddressClaim(object), let response = responses.first else { return plan }
    switch response {
    case .success(let service) where claim.isUsable(by: Service(service)): break
    case .failure(let status) where !status.isNotFound: plan.retry(after: status)
    default: plan.send(.delete(object))
    }
    return plan
  }
}
