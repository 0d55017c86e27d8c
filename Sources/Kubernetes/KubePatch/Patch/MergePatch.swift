package import KubeObject

/// RFC 7386: members of the patch replace those of the object, null removes them.
///
/// Departs from it as Kubernetes does: the objects in a patch's lists lose their null members too. A
/// container's `limits: {cpu: null}` means no limit, not one of 0.
package enum MergePatch {
  package static func apply(_ patch: JSONValue, to target: JSONValue) throws(PatchError) -> JSONValue {
    guard patch.object != nil else {
      throw .malformed("a merge patch must be an object")
    }
    return merged(patch, target)
  }

  private static func merged(_ patch: JSONValue, _ target: JSONValue) -> JSONValue {
    if case .array(let items) = patch { return .array(items.map { merged($0, .null) }) }
    guard case .object(let changes) = patch else { return patch }
    var result = target.object ?? JSONObject()
    for (key, change) in changes {
      if change.isNull {
        result[key] = nil
      } else {
        let there = result[key] ?? .null
        result[key] = .null
        result[key] = merged(change, there)
      }
    }
    return .object(result)
  }
}
