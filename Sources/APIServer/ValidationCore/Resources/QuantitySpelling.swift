package import KubeObject
package import KubeSchema

/// Lets objects be compared with their quantities taken by value, as upstream's semantic equality does.
///
/// `1Gi` and `1073741824` are both canonical, and each is stored as it was written. Only the schema tells such a
/// quantity from a string, so the old object takes over the new one's spelling before any strategy compares them.
package enum QuantitySpelling {
  /// Returns `old` with each quantity spelt as in `new`, where `new` has the same amount in the same place.
  /// - skipped: A top-level field that is left as it is.
  package static func align(
    _ old: JSONValue, with new: JSONValue, as kind: GroupVersionKind, skipping skipped: String? = nil
  ) -> JSONValue {
    guard let type = Schema.shared.type(of: kind) else { return old }
    return aligned(old, new, fieldsOf: type, skipping: skipped) ?? old
  }

  /// Returns nil if nothing changes, so that the usual update copies nothing.
  private static func aligned(_ old: JSONValue, _ new: JSONValue, _ type: ValueType) -> JSONValue? {
    switch type {
    case .quantity:
      guard old != new, let amount = old.string.flatMap({ Quantity($0) }) else { return nil }
      return amount == new.string.flatMap { Quantity($0) } ? new : nil
    case .object(let id): return aligned(old, new, fieldsOf: id)
    case .array(let element):
      guard let before = old.array, let after = new.array else { return nil }
      var result: [JSONValue]?
      for index in 0..<min(before.count, after.count) {
        guard let item = aligned(before[index], after[index], element) else { continue }
        if result == nil { result = before }
        result?[index] = item
      }
      return result.map(JSONValue.array)
    case .map(let element):
      var result: JSONValue?
      for (key, before) in old.object ?? JSONObject() {
        guard let after = new[key], let value = aligned(before, after, element) else { continue }
        if result == nil { result = old }
        result?[key] = value
      }
      return result
    default: return nil
    }
  }

  private static func aligned(
    _ old: JSONValue, _ new: JSONValue, fieldsOf type: TypeID, skipping skipped: String? = nil
  ) -> JSONValue? {
    var result: JSONValue?
    for field in fieldsWithQuantities[type.index] where field.name != skipped {
      guard let before = old[field.name], let after = new[field.name],
        let value = aligned(before, after, field.type)
      else { continue }
      if result == nil { result = old }
      result?[field.name] = value
    }
    return result
  }

  /// For each type, the fields that lead to a quantity. Most types have none, and cost nothing.
  private static let fieldsWithQuantities: [[FieldInfo]] = {
    var found = [[FieldInfo]](repeating: [], count: Schema.shared.typeCount)
    func leadsToQuantity(_ type: ValueType) -> Bool {
      switch type {
      case .quantity: true
      case .object(let id): !found[id.index].isEmpty
      case .array(let element), .map(let element): leadsToQuantity(element)
      default: false
      }
    }
    // Types can be recursive, so this repeats until nothing is added.
    var isGrowing = true
    while isGrowing {
      isGrowing = false
      for index in found.indices {
        let fields = Schema.shared[TypeID(index: index)].fields.filter { leadsToQuantity($0.type) }
        if fields.count > found[index].count { isGrowing = true }
        found[index] = fields
      }
    }
    return found
  }()
}
