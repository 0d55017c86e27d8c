internal import KubeHelpers
internal import KubeObject
package import KubeTypes

extension Pod {
  package var hasResourceClaims: Bool { !spec.resourceClaims.isEmpty || !claimsToPrepare.isEmpty }

  /// The extended resources that the pod gets through a claim, and not from the node's device plugins.
  package var claimedResources: Set<String> {
    Set(status.extendedResourceClaimStatus?.requestMappings.map(\.resourceName) ?? [])
  }

  /// A scheduler may also meet a request for an extended resource with a claim of its own (KEP-5004). A pod that names
  /// a DeviceClass that way must not start without such a claim.
  var claimsToPrepare: [ClaimReference] {
    let namesClass = (spec.initContainers + spec.containers).contains { container in
      container.resources.limits.contains {
        $0.key.hasPrefix(ResourceClaim.classResourcePrefix) && $0.value.sign > 0
      }
    }
    guard namesClass || extendedResourceClaim != nil else { return claimReferences }
    return claimReferences + [ClaimReference(entry: "extended resources", key: extendedResourceClaim)]
  }
}
