internal import KubeObject

/// Fills in what schemas have defaults for; a null that may not be one counts as left out.
enum SchemaDefaulting {
  static func fill(_ value: inout JSONValue, by node: SchemaNode) {
    guard node.hasDefaults else { return }
    switch value {
    case .object(var fields):
      value = .null
      for (name, inner) in node.defaulted {
        if let standIn = inner.defaultValue, needs(fields[name], inner) { fields[name] = standIn }
        fillField(name, of: &fields, inner)
      }
      if let inner = node.additional {
        for (name, field) in fields where node.properties[ExactText(name)] == nil {
          if let standIn = inner.defaultValue, field.isNull, !inner.isNullable { fields[name] = standIn }
          fillField(name, of: &fields, inner)
        }
      }
      value = .object(fields)
    case .array(var items):
      guard let inner = node.items else { return }
      value = .null
      for index in items.indices {
        if let standIn = inner.defaultValue, items[index].isNull, !inner.isNullable { items[index] = standIn }
        fill(&items[index], by: inner)
      }
      value = .array(items)
    default: return
    }
  }

  private static func needs(_ field: JSONValue?, _ node: SchemaNode) -> Bool {
    guard let field else { return true }
    return field.isNull && !node.isNullable
  }

  private static func fillField(_ name: String, of fields: inout JSONObject, _ node: SchemaNode) {
    guard node.hasDefaults, var field = fields[name] else { return }
    fields[name] = .null
    fill(&field, by: node)
    fields[name] = field
  }
}
