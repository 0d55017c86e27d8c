package import KubeObject
package import KubeTypes

/// The ResourceClaim behind one entry of a pod's `spec.resourceClaims`.
package struct ClaimReference: Equatable, Sendable {
  /// The name by which the pod's containers refer to the claim.
  package var entry: String
  /// Nil until the claim has been generated from its template.
  package var key: ObjectKey?
  package var template: String?

  package init(entry: String, key: ObjectKey?, template: String? = nil) {
    self.entry = entry
    self.key = key
    self.template = template
  }

  /// A generated claim belongs to one pod. Returns why this pod may not use it, or nil.
  package func ownershipProblem(of claim: ResourceClaim, for pod: Pod) -> String? {
    guard template != nil, !pod.controls(claim) else { return nil }
    return "ResourceClaim \(claim.key) was not created for Pod \(pod.key) (Pod is not owner)"
  }
}

extension Pod {
  /// An entry is left out if the pod's status says that it needs no claim.
  package var claimReferences: [ClaimReference] {
    let entries = spec.resourceClaims
    guard !entries.isEmpty else { return [] }
    let statuses = Dictionary(status.resourceClaimStatuses.map { ($0.name, $0) }) { first, _ in first }
    return entries.compactMap { entry in
      let name = entry.resourceClaimName ?? statuses[entry.name]?.resourceClaimName
      guard name != nil || statuses[entry.name] == nil else { return nil }
      return ClaimReference(
        entry: entry.name, key: name.map { ObjectKey(namespace: namespace, name: $0) },
        template: entry.resourceClaimTemplateName)
    }
  }

  /// The claim with which kube-scheduler has met the pod's requests for extended resources (KEP-5004).
  package var extendedResourceClaim: ObjectKey? {
    status.extendedResourceClaimStatus.map { ObjectKey(namespace: namespace, name: $0.resourceClaimName) }
  }
}
