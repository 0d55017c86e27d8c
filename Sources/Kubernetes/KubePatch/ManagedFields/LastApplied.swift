internal import KubeObject

/// The annotation in which `kubectl apply` notes what it applied on its own side. By it users go over to
/// `--server-side` without conflicts with themselves, and back again (KEP-555, "Upgrade / Downgrade
/// Strategy").
enum LastApplied {
  private static let key = "kubectl.kubernetes.io/last-applied-configuration"

  /// Those that kubectl applied and that nobody has changed since.
  static func fields(of live: JSONValue, for manager: FieldManager, _ schema: any MergeSchema) -> FieldSet {
    guard manager.name == "kubectl", manager.subresource != "scale", let text = live.annotations[key]?.string,
      let last = try? JSONValue.parse(Array(text.utf8)), last.apiVersion == manager.apiVersion
    else { return FieldSet() }
    let since = FieldComparison(last, live, schema)
    return FieldWalk.fields(of: last, schema).difference(since.modified).difference(since.removed)
  }

  static func renew(in object: inout JSONValue, intent: JSONValue, for manager: FieldManager) {
    guard manager.name == "kubectl", manager.subresource != "scale",
      object.annotations[key]?.string?.isEmpty == false
    else { return }
    var intent = intent
    intent.remove("metadata", "annotations", key)
    // As kubectl writes it, which compares the texts.
    let text = String(decoding: intent.encodedSorted(), as: UTF8.self) + "\n"
    object.set("metadata", "annotations", key, to: .string(text))
    let size = object.annotations.reduce(0) { $0 + $1.key.utf8.count + ($1.value.string?.utf8.count ?? 0) }
    if size > JSONValue.annotationsLimit { object.remove("metadata", "annotations", key) }
  }
}
