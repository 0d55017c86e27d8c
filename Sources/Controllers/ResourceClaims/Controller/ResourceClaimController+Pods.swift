internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension ResourceClaimController {
  /// Names the entry of the pod for which a claim was generated, so that a retry finds the claim again.
  private static let entryAnnotation = "resource.kubernetes.io/pod-claim-name"
  private static let maxNamePrefix = 57
  private static let failureReason = "FailedResourceClaimCreation"

  /// One pass creates a missing claim, and the next one writes its name into the pod's status.
  func provideClaims(for pod: Pod, in cache: Cache) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard pod.spec.resourceClaims.count <= ResourceClaim.maxPerPod else {
      plan.event(
        pod, .warning, reason: Self.failureReason,
        message: "the pod has more than \(ResourceClaim.maxPerPod) resource claims, which is not supported")
      return plan
    }
    var generated: [String: String] = [:]
    for claim in cache.list(ResourceClaim.self, controlledBy: pod.uid) where claim.namespace == pod.namespace
    {
      if let entry = claim.annotations[Self.entryAnnotation] { generated[entry] = claim.name }
    }
    var statuses: [JSONValue] = []
    var reserved: Set<ObjectKey> = []
    for reference in pod.claimReferences {
      if let key = reference.key, let claim = cache.get(ResourceClaim.self, key),
        reference.ownershipProblem(of: claim, for: pod) == nil
      {
        // No scheduler reserves a claim for a pod that was created with a node name.
        if !pod.spec.nodeName.isEmpty, claim.status.allocation != nil, claim.canBeReserved,
          !claim.isReserved(for: pod.uid), reserved.insert(key).inserted
        {
          plan.send(.updateStatus(claim.reserved(for: pod)))
        }
        continue
      }
      guard let templateName = reference.template else { continue }
      let prefix = "PodResourceClaim \(reference.entry): "
      if let name = generated[reference.entry] {
        statuses.append(["name": .string(reference.entry), "resourceClaimName": .string(name)])
      } else if let template = cache.get(
        ResourceClaimTemplate.self, namespace: pod.namespace, name: templateName)
      {
        plan.send(
          .create(Self.claim(from: template, for: pod, entry: reference.entry)),
          onFailure: FailureEvent(pod, reason: Self.failureReason, prefix: prefix + "create ResourceClaim: "))
      } else {
        plan.event(
          pod, .warning, reason: Self.failureReason,
          message: prefix + "resource claim template \"\(templateName)\": "
            + "resourceclaimtemplate.resource.k8s.io \"\(templateName)\" not found")
      }
    }
    guard !statuses.isEmpty else { return plan }
    let patch: JSONValue = ["status": ["resourceClaimStatuses": .array(statuses)]]
    plan.finally(.patch(pod, .strategicMerge, patch, subresource: "status"), ignoring: { $0.isNotFound })
    return plan
  }

  private static func claim(from template: ResourceClaimTemplate, for pod: Pod, entry: String)
    -> ResourceClaim
  {
    var prefix = "\(pod.name)-\(entry)-"
    let length = prefix.count
    if length > maxNamePrefix {
      // Both names are shortened in proportion, so that each stays recognizable. No label may begin with a hyphen.
      let parts = [pod.name, entry].map { $0.prefix(max($0.count * maxNamePrefix / length, 1)) }
      prefix = parts.map { $0.dropLast($0.last == "." ? 1 : 0) }.joined(separator: "-")
    }
    return ResourceClaim.with {
      $0.metadata.namespace = pod.namespace
      $0.metadata.generateName = prefix
      $0.metadata.labels = template.spec.metadata.labels
      $0.metadata.annotations = template.spec.metadata.annotations
      $0.metadata.annotations[entryAnnotation] = entry
      $0.metadata.ownerReferences = [OwnerReference(controller: pod).with { $0.blockOwnerDeletion = nil }]
      $0.spec = template.spec.spec
    }
  }
}
