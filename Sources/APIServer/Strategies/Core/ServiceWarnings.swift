internal import KubeObject
internal import ValidationCore

/// Warnings about a Service's deprecated, ignored and oddly written fields.
enum ServiceWarnings {
  static let topologyHints = "service.kubernetes.io/topology-aware-hints"
  static let topologyMode = "service.kubernetes.io/topology-mode"

  static func of(_ service: JSONValue) -> [String] {
    let (spec, path) = (service.value(at: "spec"), FieldPath("spec"))
    let isExternalName = spec.string(at: "type") == "ExternalName"
    let hasExternalIPs = !spec.isEmpty(at: "externalIPs")
    var warnings: [String] = []
    if service.annotations[topologyHints] != nil {
      warnings.append("annotation \(topologyHints) is deprecated, please use \(topologyMode) instead")
    }
    for field in ["clusterIPs", "externalIPs"] {
      warnings += AddressWarnings.addresses(spec.strings(at: field), path.child(field))
    }
    warnings += AddressWarnings.address(spec.string(at: "loadBalancerIP"), path.child("loadBalancerIP"))
    warnings += AddressWarnings.cidrs(
      spec.strings(at: "loadBalancerSourceRanges"), path.child("loadBalancerSourceRanges"))

    if ServiceTraits.isHeadless(spec) {
      for field in ["loadBalancerIP", "externalIPs"] where !spec.isEmpty(at: field) {
        warnings.append("spec.\(field) is ignored for headless services")
      }
      if spec.string(at: "sessionAffinity") != "None" {
        warnings.append("spec.SessionAffinity is ignored for headless services")
      }
    } else if hasExternalIPs {
      warnings.append(
        isExternalName
          ? #"spec.externalIPs is ignored when spec.type is "ExternalName""#
          : "spec.externalIPs is deprecated and may no longer be implemented in some clusters")
    }
    if !isExternalName && !spec.isEmpty(at: "externalName") {
      warnings.append(#"spec.externalName is ignored when spec.type is not "ExternalName""#)
    }
    if spec.string(at: "trafficDistribution") == "PreferClose" {
      warnings.append(#"spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone""#)
    }
    return warnings
  }
}
