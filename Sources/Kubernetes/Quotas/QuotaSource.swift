package import KubeSchema

/// The objects whose usage a name in a quota's `hard` limits.
package enum QuotaSource: Hashable, Sendable {
  case pods
  case services
  case claims
  case resourceClaims
  /// The number of objects of any other resource.
  case count(GroupResource)

  static let storageClassInfix = ".storageclass.storage.k8s.io/"
  static let deviceClassSuffix = ".deviceclass.resource.k8s.io/devices"
  static let resourceClaimCount = "count/resourceclaims.resource.k8s.io"
  static let computeResources = ["cpu", "memory", "ephemeral-storage"]

  /// Returns nil for a name that nothing counts.
  package init?(_ name: String) {
    switch name {
    case "pods", "count/pods": self = .pods
    case "services", "count/services", "services.nodeports", "services.loadbalancers": self = .services
    case "persistentvolumeclaims", "count/persistentvolumeclaims", "requests.storage": self = .claims
    case Self.resourceClaimCount: self = .resourceClaims
    case _ where name.hasSuffix(Self.deviceClassSuffix): self = .resourceClaims
    case "configmaps", "secrets", "resourcequotas", "replicationcontrollers":
      self = .count(GroupResource(group: "", resource: name))
    // There are too many events to watch them.
    case "count/events", "count/events.events.k8s.io": return nil
    case _ where name.hasPrefix("count/"):
      let qualified = name.dropFirst("count/".count)
      let resource = qualified.prefix { $0 != "." }
      self = .count(
        GroupResource(group: String(qualified.dropFirst(resource.count + 1)), resource: String(resource)))
    case _
    where ["persistentvolumeclaims", "requests.storage"].contains {
      name.hasSuffix(Self.storageClassInfix + $0)
    }:
      self = .claims
    case _ where Self.isPodResource(name): self = .pods
    default: return nil
    }
  }

  /// Whether the name limits an extended resource. Pods use those, and so do the claims for a DeviceClass's devices.
  package static func limitsExtendedResource(_ name: String) -> Bool {
    name.hasPrefix("requests.") && isExtended(name.dropFirst("requests.".count)) && QuotaSource(name) == .pods
  }

  /// Whether a container's resource is one that only `requests.NAME` limits, such as `example.com/gpu`.
  static func isExtended(_ name: Substring) -> Bool {
    guard let slash = name.firstIndex(of: "/") else { return false }
    return !name[..<slash].hasSuffix("kubernetes.io")
      || name[..<slash] == "deviceclass.resource.kubernetes.io"
  }

  private static func isPodResource(_ name: String) -> Bool {
    if name.hasPrefix("limits.") { return computeResources.contains(String(name.dropFirst("limits.".count))) }
    let isRequest = name.hasPrefix("requests.")
    let resource = name.dropFirst(isRequest ? "requests.".count : 0)
    return computeResources.contains(String(resource)) || resource.hasPrefix("hugepages-")
      || (isRequest && isExtended(resource))
  }
}
