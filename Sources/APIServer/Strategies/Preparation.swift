package import KubeObject
package import ValidationCore

/// The server's hand on an object before it is checked and stored.
package enum Preparation {
  /// Sets what every new object has; the name must have been made of `generateName` before.
  package static func create(_ object: inout JSONValue, _ context: StrategyContext) {
    if object["metadata"] == nil { object["metadata"] = [:] }
    object.updateIfPresent("metadata") { metadata in
      metadata["deletionTimestamp"] = nil
      metadata["deletionGracePeriodSeconds"] = nil
      metadata["selfLink"] = nil
      dropRepeatedOwners(&metadata)
    }
    StrategyTable[context.kind].strategy.prepareForCreate(&object, context)
    object.updateIfPresent("metadata") { metadata in
      metadata["creationTimestamp"] = .string(context.now.text)
      if !context.generateUID.isEmpty { metadata["uid"] = .string(context.generateUID) }
    }
  }

  /// Returns the warnings about what preparation is going to drop from the object.
  package static func warnings(_ object: JSONValue) -> [String] {
    let owners = object.array(at: "metadata", "ownerReferences")
    guard owners.count > 1 else { return [] }
    var seen: [ExactText: JSONValue] = [:]
    let repeated = owners.filter { seen.updateValue($0, forKey: ExactText($0.string(at: "uid"))) == $0 }
    if repeated.isEmpty { return [] }
    return [
      ".metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may "
        + "reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: "
        + repeated.prefix(100).map { shortened($0.string(at: "uid")) }.joined(separator: ", ")
    ]
  }

  private static func dropRepeatedOwners(_ metadata: inout JSONValue) {
    let owners = metadata.array(at: "ownerReferences")
    guard owners.count > 1 else { return }
    var seen: [ExactText: JSONValue] = [:]
    metadata["ownerReferences"] = .array(
      owners.filter { seen.updateValue($0, forKey: ExactText($0.string(at: "uid"))) != $0 })
  }

  /// Brings over from the old object what a client may leave out, or can't set.
  package static func update(_ new: inout JSONValue, _ old: JSONValue, _ context: StrategyContext) {
    if new["metadata"] == nil { new["metadata"] = [:] }
    new.updateIfPresent("metadata") { metadata in
      let before = old.value(at: "metadata")
      metadata["generation"] = before["generation"]
      metadata["selfLink"] = nil
      dropRepeatedOwners(&metadata)
      for name in ["creationTimestamp", "deletionTimestamp"] where before.hasValue(at: name) {
        metadata[name] = before[name]
      }
      for name in ["uid", "deletionGracePeriodSeconds"] where !metadata.hasValue(at: name) {
        metadata[name] = before[name]
      }
    }
    // What a strategy copies from the old object keeps its spelling: the spec in a status update, else the status.
    let old =
      context.subresource == "status"
      ? old : QuantitySpelling.align(old, with: new, as: context.kind, skipping: "status")
    StrategyTable[context.kind].strategy.prepareForUpdate(&new, old, context)
  }
}
