internal import KubeObject

/// Fills in what schemas have defaults for; a null that may not be one counts as left out.
enum SchemaDefaulting {
  static func fill(_ value: inout JSONValue, by node: SchemaNode) {
    guard node.hasDefaults else { return }
    switch value {
    case .object(var members):
      value = .null
      for (name, inner) in node.defaulted {
        if let standIn = inner.defaultValue, needs(members[name], inner) { members[name] = standIn }
        fillMember(name, of: &members, inner)
      }
      if let inner = node.additional {
        for (name, member) in members where node.properties[ExactText(name)] == nil {
          if let standIn = inner.defaultValue, member.isNull, !inner.isNullable { members[name] = standIn }
          fillMember(name, of: &members, inner)
        }
      }
      value = .object(members)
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

  private static func needs(_ member: JSONValue?, _ node: SchemaNode) -> Bool {
    guard let member else { return true }
    return member.isNull && !node.isNullable
  }

  private static func fillMember(_ name: String, of members: inout JSONObject, _ node: SchemaNode) {
    guard node.hasDefaults, var member = members[name] else { return }
    members[name] = .null
    fill(&member, by: node)
    members[name] = member
  }
}
