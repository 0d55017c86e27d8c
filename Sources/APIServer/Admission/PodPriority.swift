internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Writes into each pod the priority that its class has.
struct PodPriority: AdmissionPlugin {
  private static let classes = GroupResource(group: "scheduling.k8s.io", resource: "priorityclasses")

  let reader: any ObjectReader

  var resources: [GroupResource]? { [.pods, Self.classes] }

  func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.resource == .pods, request.scope.subresource.isEmpty else { return }
    if request.operation == .update {
      // Clients that don't know the fields leave them out.
      for field in ["priority", "preemptionPolicy"] where !pod.hasValue(at: "spec", field) {
        if let value = request.old?.optionalValue(at: "spec", field) { pod.set("spec", field, to: value) }
      }
      return
    }
    guard request.operation == .create else { return }
    let name = pod.string(at: "spec", "priorityClassName")
    let found = name.isEmpty ? try await standard() : try await named(name)
    if found == nil, !name.isEmpty {
      throw request.forbidden(pod, "no PriorityClass with name \(name) was found")
    }
    if name.isEmpty, let found { pod.set("spec", "priorityClassName", to: .string(found.name)) }
    let priority = found?["value"]?.int ?? 0
    if let given = pod.optionalValue(at: "spec", "priority")?.int, given != priority {
      throw request.forbidden(
        pod,
        "the integer value of priority (\(given)) must not be provided in pod spec; priority admission "
          + "controller computed \(priority) from the given PriorityClass name")
    }
    pod.set("spec", "priority", to: .number(JSONNumber(priority)))
    let policy = found.map { $0.string(at: "preemptionPolicy") } ?? "PreemptLowerPriority"
    guard !policy.isEmpty else { return }
    let given = pod.string(at: "spec", "preemptionPolicy")
    if !given.isEmpty, given != policy {
      throw request.forbidden(
        pod,
        "the string value of PreemptionPolicy (\(given)) must not be provided in pod spec; priority "
          + "admission controller computed \(policy) from the given PriorityClass name")
    }
    pod.set("spec", "preemptionPolicy", to: .string(policy))
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    if request.operation == .delete, request.scope.resource == Self.classes,
      request.scope.name.hasPrefix("system-")
    {
      throw .forbidden(
        Self.classes, request.scope.name, "this is a system priority class and cannot be deleted")
    }
    guard request.scope.resource == Self.classes, let object, object["globalDefault"]?.bool == true,
      let standard = try await standard(),
      request.operation == .create || !exactly(standard.name, object.name)
    else { return }
    throw request.forbidden(
      object, "PriorityClass \(standard.name) is already marked as default. Only one default can exist")
  }

  private func named(_ name: String) async throws(APIStatus) -> JSONValue? {
    if let known = try await reader.object(Self.classes, namespace: "", name: name, isNewest: false) {
      return known
    }
    // A manifest may hold the class and its pods.
    return try await reader.object(Self.classes, namespace: "", name: name, isNewest: true)
  }

  /// Two replicas may have let in one each: the lower counts.
  private func standard() async throws(APIStatus) -> JSONValue? {
    try await reader.objects(Self.classes, namespace: "").filter { $0["globalDefault"]?.bool == true }
      .min { ($0["value"]?.int ?? 0) < ($1["value"]?.int ?? 0) }
  }
}
