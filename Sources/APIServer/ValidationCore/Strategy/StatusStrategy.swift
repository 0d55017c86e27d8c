package import KubeObject

/// The separation of spec and status that most strategies share: a write to the main resource keeps the status,
/// a write to the status subresource keeps everything else, and the generation counts changes of the spec.
package enum StatusStrategy {
  /// On creation the server's part of an object is empty, whatever was sent.
  package static func create(_ object: inout JSONValue, generation: Bool) {
    if object["status"] != nil { object["status"] = [:] }
    if generation { object.set("metadata", "generation", to: 1) }
  }

  /// On an update of the main resource the status stays; the generation grows when a watched part changes.
  package static func update(
    _ new: inout JSONValue, _ old: JSONValue, generationOf parts: [String] = [], orAnnotations: Bool = false
  ) {
    keep("status", in: &new, of: old)
    guard !parts.isEmpty else { return }
    let changed =
      parts.contains { !JSONValue.areEquivalent(new[$0], old[$0]) }
      || orAnnotations
        && !JSONValue.areEquivalent(new.at("metadata", "annotations"), old.at("metadata", "annotations"))
    let generation = old.int64(at: "metadata", "generation")
    new.set("metadata", "generation", to: .integer(changed ? generation &+ 1 : generation))
  }

  /// On an update of the status everything else stays: the parts named, and the labels where upstream keeps
  /// them.
  package static func statusUpdate(
    _ new: inout JSONValue, _ old: JSONValue, keeping parts: [String] = ["spec"], metadata: Bool = false
  ) {
    for part in parts { keep(part, in: &new, of: old) }
    if metadata {
      let managed = new.at("metadata", "managedFields")
      keep("metadata", in: &new, of: old)
      if let managed { new.set("metadata", "managedFields", to: managed) }
    }
  }

  package static func keep(_ part: String, in new: inout JSONValue, of old: JSONValue) {
    new[part] = old[part]
  }
}
