internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Pods of a runtime class get what the class costs beside them, and go where it is to be had.
struct RuntimeClassAdmission: AdmissionPlugin {
  private static let classes = GroupResource(group: "node.k8s.io", resource: "runtimeclasses")

  let reader: any ObjectReader

  var resources: [GroupResource]? { [.pods] }

  func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let found = try await runtimeClass(of: pod, request) else { return }
    if found.hasValue(at: "overhead") {
      let overhead = found.object(at: "overhead", "podFixed")
      try checkOverhead(pod, overhead, request)
      if !overhead.isEmpty { pod.set("spec", "overhead", to: .object(overhead)) }
    }
    guard let scheduling = found.optionalValue(at: "scheduling") else { return }
    for (key, value) in scheduling.object(at: "nodeSelector") {
      if let own = pod.optionalValue(at: "spec", "nodeSelector", key), own != value {
        let wanted = value.string ?? ""
        throw request.forbidden(
          pod,
          "conflict: runtimeClass.scheduling.nodeSelector[\(key)] = \(wanted); "
            + "pod.spec.nodeSelector[\(key)] = \(own.string ?? "")")
      }
      pod.set("spec", "nodeSelector", key, to: value)
    }
    let tolerations = Toleration.merged(
      pod.array(at: "spec", "tolerations"), scheduling.array(at: "tolerations"))
    if !tolerations.isEmpty { pod.set("spec", "tolerations", to: .array(tolerations)) }
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let pod = object else { return }
    let found = try await runtimeClass(of: pod, request)
    if let found, found.hasValue(at: "overhead") {
      try checkOverhead(pod, found.object(at: "overhead", "podFixed"), request)
    } else if pod.hasValue(at: "spec", "overhead") {
      throw request.forbidden(
        pod, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")
    }
  }

  private func checkOverhead(
    _ pod: JSONValue, _ overhead: JSONObject, _ request: AdmissionRequest
  ) throws(APIStatus) {
    guard pod.hasValue(at: "spec", "overhead") else { return }
    if !ResourceList.areEqual(pod.object(at: "spec", "overhead"), overhead) {
      throw request.forbidden(
        pod, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
    }
  }

  private func runtimeClass(
    of pod: JSONValue, _ request: AdmissionRequest
  ) async throws(APIStatus) -> JSONValue? {
    guard let name = pod.optionalValue(at: "spec", "runtimeClassName")?.string else { return nil }
    for isNewest in [false, true] {
      let found = try await reader.object(Self.classes, namespace: "", name: name, isNewest: isNewest)
      if let found { return found }
    }
    throw request.forbidden(pod, "pod rejected: RuntimeClass \(goQuoted(name)) not found")
  }
}
