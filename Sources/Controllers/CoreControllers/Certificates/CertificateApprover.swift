internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PKI

/// Approves the client certificate of a kubelet if the authorizer allows the requester to have it. It approves no
/// other request, and denies none.
struct CertificateApprover: Reconciler {
  /// The subresources of `certificatesigningrequests` that stand for the right to a certificate.
  enum Permission: String, Sendable {
    /// A kubelet renews its own certificate.
    case renewal = "selfnodeclient"
    case anyNode = "nodeclient"
  }

  enum Step: Sendable {
    /// The responses are a SubjectAccessReview for each permission.
    case reviewed(CertificateSigningRequest, [Permission])
  }

  let name = "certificatesigningrequest-approving-controller"
  let serviceAccount = "certificate-controller"
  let queueName = "certificate"

  func register(_ watches: inout Watches) { watches.reconcileSigningRequests() }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    let signer = CertificateSigner.kubeletClient
    guard let csr = context.cache.signingRequest(queuedAs: key),
      csr.spec.signerName == signer.rawValue,
      !csr.isIssued, csr.condition(.approved) == nil, csr.condition(.denied) == nil,
      let request = try? csr.parsedRequest(), signer.objection(to: request, usages: csr.spec.usages) == nil
    else { return ReconcilePlan() }
    let isOwn = exactly(csr.spec.username, request.subject.commonName)
    let permissions: [Permission] = isOwn ? [.renewal, .anyNode] : [.anyNode]
    return .awaiting(
      permissions.map { .create(Self.review(of: $0, for: csr.spec)) }, then: .reviewed(csr, permissions))
  }

  func resume(_ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext)
    -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    guard case .reviewed(let csr, let permissions) = step else { return plan }
    for (permission, response) in zip(permissions, responses) {
      switch response {
      case .failure(let error): return .retrying(after: error)
      case .success(let review) where SubjectAccessReview(review).status.allowed:
        let message =
          "Auto approving \(permission == .renewal ? "self " : "")kubelet client certificate after SubjectAccessReview."
        let approved = csr.adding(.approved, reason: "AutoApproved", message: message, at: context.now)
        plan.send(.update(approved, subresource: "approval"), ignoring: { $0.isNotFound })
        return plan
      case .success: continue
      }
    }
    // The permission may be granted later. The older the request, the less often that is checked.
    let age = context.now.seconds - (csr.metadata.creationTimestamp ?? context.now).seconds
    plan.requeue(after: .seconds(min(max(age, 1), 1000)))
    return plan
  }

  private static func review(of permission: Permission, for spec: CertificateSigningRequestSpec)
    -> SubjectAccessReview
  {
    let attributes = ResourceAttributes.with {
      $0.verb = "create"
      $0.group = "certificates.k8s.io"
      $0.version = "*"
      $0.resource = "certificatesigningrequests"
      $0.subresource = permission.rawValue
    }
    return .with {
      $0.spec.resourceAttributes = attributes
      $0.spec.user = spec.username
      $0.spec.groups = spec.groups
      $0.spec.extra = spec.extra
      $0.spec.uid = spec.uid
    }
  }
}
