internal import Catalog
package import KubeObject
internal import KubeSchema

extension Registry {
  /// Puts a pod on a node, as a scheduler decided. The pod must not have one yet. The caller has admitted
  /// the Binding.
  package func bind(_ binding: JSONValue, _ call: WriteCall) async throws(APIStatus) -> WrittenObject {
    let target = binding["target"] ?? .null
    let kind = target["kind"]?.string ?? ""
    var errors: [FieldError] = []
    if !kind.isEmpty, kind != "Node" {
      errors.append(.notSupported(FieldPath("target").child("kind"), .string(kind), ["Node", "<empty>"]))
    }
    let node = target["name"]?.string ?? ""
    if node.isEmpty { errors.append(.required(FieldPath("target").child("name"), "")) }
    guard errors.isEmpty else {
      throw .invalid(kind: GroupKind(group: "", kind: "Binding"), name: call.scope.name, errors: errors)
    }
    let scope = call.scope
    let now = environment.now().text
    let admitted = call.with(scope, isAdmitted: true)
    return try await guaranteedUpdate(admitted) { (current) async throws(APIStatus) -> JSONValue in
      guard var pod = current else { throw scope.notFound() }
      try Self.checkBindable(pod, binding, scope)
      pod.set("spec", "nodeName", to: .string(node))
      for part in ["annotations", "labels"] {
        for (key, value) in binding.at("metadata", part)?.object ?? JSONObject() {
          pod.set("metadata", part, key, to: value)
        }
      }
      Self.markScheduled(&pod, now)
      return pod
    }
  }

  private static func checkBindable(
    _ pod: JSONValue, _ binding: JSONValue, _ scope: ObjectScope
  ) throws(APIStatus) {
    func refuse(_ why: String) -> APIStatus {
      .conflict(GroupResource(group: "", resource: "pods/binding"), scope.name, why)
    }
    let uid = binding.at("metadata", "uid")?.string ?? ""
    if !uid.isEmpty { try checkIdentity(binding, pod, scope) }
    let (meant, there) = (binding.resourceVersion, pod.resourceVersion)
    if !meant.isEmpty, meant != there {
      throw scope.conflict(
        "Precondition failed: ResourceVersion in precondition: \(meant), ResourceVersion in object meta: \(there)"
      )
    }
    if pod.at("metadata", "deletionTimestamp")?.string != nil {
      throw refuse("pod \(scope.name) is being deleted, cannot be assigned to a host")
    }
    if let node = pod.at("spec", "nodeName")?.string, !node.isEmpty {
      throw refuse("pod \(scope.name) is already assigned to node \"\(node)\"")
    }
    if pod.at("spec", "schedulingGates")?.array?.isEmpty == false {
      throw refuse("pod \(scope.name) has non-empty .spec.schedulingGates")
    }
  }

  private static func markScheduled(_ pod: inout JSONValue, _ now: String) {
    var conditions = pod.at("status", "conditions")?.array ?? []
    if let at = conditions.firstIndex(where: { $0["type"]?.string == "PodScheduled" }) {
      if conditions[at]["status"]?.string != "True" {
        conditions[at]["lastTransitionTime"] = .string(now)
      }
      conditions[at]["status"] = "True"
      conditions[at]["reason"] = nil
      conditions[at]["message"] = nil
    } else {
      conditions.append(["type": "PodScheduled", "status": "True", "lastTransitionTime": .string(now)])
    }
    pod.set("status", "conditions", to: .array(conditions))
  }
}
