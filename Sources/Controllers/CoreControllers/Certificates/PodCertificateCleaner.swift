internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Deletes a PodCertificateRequest 15 minutes after it was made, answered or not. A kubelet that still waits asks again.
struct PodCertificateCleaner: Reconciler {
  private static let lifetime: Int64 = 15 * 60

  let name = "podcertificaterequest-cleaner-controller"
  let serviceAccount = "podcertificaterequestcleaner"
  let queueName = "podcertificaterequest_cleaner"

  func register(_ watches: inout Watches) { watches.reconcile(PodCertificateRequest.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let request = context.cache.get(PodCertificateRequest.self, key), !request.isDeleting,
      let creation = request.metadata.creationTimestamp
    else { return plan }
    let remaining = creation.seconds + Self.lifetime - context.now.seconds
    if remaining > 0 {
      plan.requeue(after: .seconds(min(remaining, Self.lifetime)))
    } else {
      plan.send(.delete(request))
    }
    return plan
  }
}
