internal import KubeHelpers
package import KubeTypes

/// The objects that a quota applies to. An object must meet every requirement.
package struct QuotaScope {
  private let requirements: [ScopedResourceSelectorRequirement]

  package init(_ spec: ResourceQuotaSpec) {
    let named = spec.scopes.map { name in
      ScopedResourceSelectorRequirement.with {
        $0.scopeName = name
        $0.operator = "Exists"
      }
    }
    requirements = named + (spec.scopeSelector?.matchExpressions ?? [])
  }

  /// Objects other than pods and claims meet no requirement.
  package var isUnrestricted: Bool { requirements.isEmpty }

  package func contains(_ pod: Pod) -> Bool {
    requirements.allSatisfy { requirement in
      switch requirement.scopeName {
      case "Terminating": pod.spec.activeDeadlineSeconds != nil
      case "NotTerminating": pod.spec.activeDeadlineSeconds == nil
      case "BestEffort": pod.qualityOfService == .bestEffort
      case "NotBestEffort": pod.qualityOfService != .bestEffort
      case "PriorityClass": Self.matches(pod.spec.priorityClassName, requirement)
      case "CrossNamespacePodAffinity": Self.hasCrossNamespaceAffinity(pod)
      default: false
      }
    }
  }

  /// While a volume is being modified, its claim counts for the old and the new class (KEP-3751).
  package func contains(_ claim: PersistentVolumeClaim) -> Bool {
    let classes = [
      claim.spec.volumeAttributesClassName, claim.status.currentVolumeAttributesClassName,
      claim.status.modifyVolumeStatus?.targetVolumeAttributesClassName,
    ].compactMap { $0 }.filter { !$0.isEmpty }
    return requirements.allSatisfy { requirement in
      requirement.scopeName == "VolumeAttributesClass"
        && (classes.isEmpty ? [""] : classes).contains { Self.matches($0, requirement) }
    }
  }

  /// An empty name means that the object has no class.
  private static func matches(_ name: String, _ requirement: ScopedResourceSelectorRequirement) -> Bool {
    switch requirement.operator {
    case "Exists": !name.isEmpty
    case "DoesNotExist": name.isEmpty
    case "In": !name.isEmpty && requirement.values.contains(name)
    case "NotIn": name.isEmpty || !requirement.values.contains(name)
    default: false
    }
  }

  private static func hasCrossNamespaceAffinity(_ pod: Pod) -> Bool {
    var terms: [PodAffinityTerm] = []
    if let affinity = pod.spec.affinity?.podAffinity {
      terms += affinity.requiredDuringSchedulingIgnoredDuringExecution
      terms += affinity.preferredDuringSchedulingIgnoredDuringExecution.map(\.podAffinityTerm)
    }
    if let affinity = pod.spec.affinity?.podAntiAffinity {
      terms += affinity.requiredDuringSchedulingIgnoredDuringExecution
      terms += affinity.preferredDuringSchedulingIgnoredDuringExecution.map(\.podAffinityTerm)
    }
    return terms.contains { !$0.namespaces.isEmpty || $0.namespaceSelector != nil }
  }
}
