package import KubeObject

/// The changes that an API server makes to FlowSchemas and PriorityLevelConfigurations. Nil means no change.
package enum FlowObjectUpdates {
  private static let autoUpdate = "apf.kubernetes.io/autoupdate-spec"

  /// Returns the FlowSchema with a Dangling condition that says whether its priority level exists.
  package static func withDangling(_ schema: JSONValue, levelExists: Bool, now: Timestamp) -> JSONValue? {
    let level = schema.string(at: "spec", "priorityLevelConfiguration", "name")
    let message =
      "This FlowSchema references the PriorityLevelConfiguration object named \"\(level)\" "
      + (levelExists ? "and it exists" : "but there is no such object")
    let wanted: JSONValue = [
      "type": "Dangling", "status": levelExists ? "False" : "True", "lastTransitionTime": .string(now.text),
      "reason": levelExists ? "Found" : "NotFound", "message": .string(message),
    ]
    var conditions = schema.array(at: "status", "conditions")
    if let index = conditions.firstIndex(where: { $0.string(at: "type") == "Dangling" }) {
      if ["status", "reason", "message"].allSatisfy({ conditions[index][$0] == wanted[$0] }) { return nil }
      conditions[index] = wanted
    } else {
      conditions.append(wanted)
    }
    var schema = schema
    schema.set("status", "conditions", to: .array(conditions))
    return schema
  }

  /// Returns a built-in object with its built-in spec, unless the operator has taken it over with the annotation.
  package static func restored(_ object: JSONValue, builtIn: JSONValue, isMandatory: Bool) -> JSONValue? {
    let annotation = object.annotations[autoUpdate]?.string
    let isUnedited = annotation == nil && object.int64(at: "metadata", "generation") == 1
    guard isMandatory || annotation == "true" || isUnedited else { return nil }
    var spec = builtIn.value(at: "spec")
    // The shares of the exempt level are the operator's.
    if spec["exempt"] != nil { spec["exempt"] = object.at("spec", "exempt") }
    if annotation == "true", JSONValue.areEquivalent(spec, object["spec"]) { return nil }
    var object = object
    object["spec"] = spec
    object.set("metadata", "annotations", autoUpdate, to: "true")
    return object
  }
}
