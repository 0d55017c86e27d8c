package import KubeObject

/// Names of resources where limits and quotas speak of them.
package enum ResourceNames {
  package enum Place {
    /// A limit range of this type.
    case limitRange(String)
    case quota
  }

  private static let compute = ["cpu", "memory", "ephemeral-storage"]
  private static let counted = [
    "pods", "resourcequotas", "replicationcontrollers", "secrets", "persistentvolumeclaims", "configmaps",
    "services", "services.nodeports", "services.loadbalancers",
  ]
  private static let quotaCompute =
    compute + ["requests.cpu", "requests.memory", "requests.storage", "requests.ephemeral-storage"]
    + ["limits.cpu", "limits.memory", "limits.ephemeral-storage"]

  package static func check(_ name: String, in place: Place, _ path: FieldPath, _ errors: inout FieldErrors) {
    let before = errors.count
    Checks.qualifiedName(name, path, &errors)
    guard errors.count == before, !name.utf8.contains(UInt8(ascii: "/")) else { return }
    switch place {
    case .limitRange("Pod"), .limitRange("Container"):
      if !isStandardForContainers(name) {
        errors.invalid(path, .string(name), "must be a standard resource type or fully qualified")
        errors.invalid(path, .string(name), "must be a standard resource for containers")
      }
    case .limitRange:
      if !isStandard(name) {
        errors.invalid(path, .string(name), "must be a standard resource type or fully qualified")
      }
    case .quota:
      if !isStandardForQuota(name) {
        errors.invalid(path, .string(name), "must be a standard resource for quota")
      }
    }
  }

  package static func isStandardForContainers(_ name: String) -> Bool {
    compute.contains(name) || isHugePages(name)
  }

  package static func isStandardForQuota(_ name: String) -> Bool {
    quotaCompute.contains(name) || counted.contains(name) || isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
  }

  private static func isStandard(_ name: String) -> Bool { isStandardForQuota(name) || name == "storage" }

  private static func isHugePages(_ name: String) -> Bool { name.hasPrefix("hugepages-") }

  /// Whether Kubernetes itself defines the resource.
  package static func isNative(_ name: String) -> Bool {
    !name.utf8.contains(UInt8(ascii: "/")) || name.contains("kubernetes.io/")
  }

  /// Resources in the default namespace may be promised more than once, huge pages and others may not.
  package static func mayOvercommit(_ name: String) -> Bool { isNative(name) && !isHugePages(name) }

  /// Resources that are counted in whole numbers.
  package static func isInteger(_ name: String) -> Bool {
    counted.contains(name) || (name.utf8.contains(UInt8(ascii: "/")) && !name.contains("kubernetes.io/"))
      || name.hasPrefix("count/")
  }
}
