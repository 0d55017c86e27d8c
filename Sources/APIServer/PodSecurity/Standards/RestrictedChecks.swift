internal import KubeObject
internal import ValidationCore

/// The controls that the restricted level adds to the baseline.
enum RestrictedChecks {
  private static let allowedVolumeTypes: Set<String> = [
    "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected",
    "secret",
  ]

  static func privilegeEscalation(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    guard !pod.isExemptAsWindows(in: release) else { return nil }
    return pod.offenders(where: { $0.optionalBool(at: "allowPrivilegeEscalation") != false })
      .violation(
        "allowPrivilegeEscalation != false", "must set securityContext.allowPrivilegeEscalation=false")
  }

  static func capabilities(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    guard !pod.isExemptAsWindows(in: release) else { return nil }
    let keeping = pod.offenders(where: { !$0.strings(at: "capabilities", "drop").contains("ALL") })
    var details: [String] = []
    if !keeping.isEmpty {
      details.append(#"\#(keeping.subject) must set securityContext.capabilities.drop=["ALL"]"#)
    }
    if let added = BaselineChecks.added(pod, beyond: ["NET_BIND_SERVICE"]) { details.append(added) }
    return details.isEmpty ? nil : Violation("unrestricted capabilities", details.joined(separator: "; "))
  }

  static func procMount(_ pod: PodUnderReview, _: Int) -> Violation? {
    let found = pod.offenders { context -> [String] in
      guard let type = context.optionalString(at: "procMount"), type != "Default" else { return [] }
      return [type]
    }
    return found.violation(
      "procMount", "must not set securityContext.procMount to \(found.distinctValues.quoted)")
  }

  static func volumeTypes(_ pod: PodUnderReview, _: Int) -> Violation? {
    var names: [String] = []
    var types: [String] = []
    for volume in pod.spec.array(at: "volumes") {
      // Validation has seen to it that a volume has one source.
      let type = volume.object?.first { $0.key != "name" && !$0.value.isNull }?.key ?? "unknown"
      guard !allowedVolumeTypes.contains(type) else { continue }
      names.append(volume.string(at: "name"))
      types.append(type)
    }
    guard !names.isEmpty else { return nil }
    return Violation(
      "restricted volume types",
      "\(names.named("volume")) \(names.use) \(types.sortedUnique().named("restricted volume type"))")
  }

  static func runAsNonRoot(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    guard !pod.isExemptInUserNamespace(in: release) else { return nil }
    let reason = "runAsNonRoot != true"
    return pod.offenders(includingPod: true, where: { $0.optionalBool(at: "runAsNonRoot") == false })
      .violation(reason, "must not set securityContext.runAsNonRoot=false")
      ?? missing("runAsNonRoot", in: pod, reason, "must set securityContext.runAsNonRoot=true")
  }

  static func runAsUser(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    guard !pod.isExemptInUserNamespace(in: release) else { return nil }
    return pod.offenders(includingPod: true, where: { $0.optionalInt64(at: "runAsUser") == 0 })
      .violation("runAsUser=0", "must not set runAsUser=0")
  }

  static func seccomp(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    guard !pod.isExemptAsWindows(in: release) else { return nil }
    let demand = #"must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost""#
    return BaselineChecks.seccomp(pod, release)
      ?? missing("seccompProfile", in: pod, "seccompProfile", demand)
  }

  /// Reports the containers that neither set a field of the security context nor inherit it from the pod.
  private static func missing(
    _ field: String, in pod: PodUnderReview, _ reason: String, _ demand: String
  ) -> Violation? {
    guard !pod.securityContext.hasValue(at: field) else { return nil }
    let found = pod.offenders(where: { !$0.hasValue(at: field) })
    return found.isEmpty ? nil : Violation(reason, "pod or \(found.subject) \(demand)")
  }
}
