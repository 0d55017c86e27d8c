internal import Catalog
internal import KubeObject
internal import KubeSchema

/// What a kubelet may write into its Node: nothing by which it could draw pods to itself that aren't meant
/// for it.
enum NodeChanges {
  /// Why the request is refused; nil where it isn't.
  static func obstacle(_ object: JSONValue, _ request: AdmissionRequest, _ node: String) -> String? {
    let who = "node \(goQuoted(node))"
    guard exactly(request.scope.name, node) else {
      return "\(who) is not allowed to modify node \(goQuoted(request.scope.name))"
    }
    let source = object.optionalValue(at: "spec", "configSource")
    switch request.operation {
    case .create:
      if source != nil { return "\(who) is not allowed to create pods with a non-nil configSource" }
      let labels = forbidden(object.labels, JSONObject())
      return labels.isEmpty ? nil : "\(who) is not allowed to set the following labels: \(labels)"
    case .update:
      let old = request.old ?? .null
      if source != nil, !JSONValue.areEquivalent(source, old.optionalValue(at: "spec", "configSource")) {
        return "\(who) is not allowed to update configSource to a new non-nil configSource"
      }
      if !JSONValue.areEquivalent(
        object.optionalValue(at: "spec", "taints"), old.optionalValue(at: "spec", "taints"))
      {
        return "\(who) is not allowed to modify taints"
      }
      if !JSONValue.areEquivalent(
        object.optionalValue(at: "metadata", "ownerReferences"),
        old.optionalValue(at: "metadata", "ownerReferences"))
      {
        return "\(who) is not allowed to modify ownerReferences"
      }
      let labels = forbidden(object.labels, old.labels)
      return labels.isEmpty ? nil : "is not allowed to modify labels: \(labels)"
    default: return nil
    }
  }

  /// The labels that differ and are not the kubelet's to write, as a message lists them.
  private static func forbidden(_ new: JSONObject, _ old: JSONObject) -> String {
    var changed = new.filter { old[$0.key] != $0.value }.map(\.key)
    changed += old.keys.filter { new[$0] == nil }
    return changed.filter { !KubeletLabels.allows($0) }.map { ExactText($0) }.sorted().map(\.text).joined(
      separator: ", ")
  }
}
