internal import KubeObject
internal import KubePatch
internal import KubeSchema

/// Rewrites what `kubectl apply` takes, but server-side apply refuses, into an object with the same effect.
///
/// Server-side apply needs a unique key for each element of a list, while charts often override a variable by
/// repeating it. `env: [{name: A, value: "1"}, {name: A, value: "2"}]` becomes `env: [{name: A, value: "2"}]`.
/// Elements that cannot be joined without changing their meaning stay, and the API names them.
///
/// The records keep the objects as they were written. Otherwise a release that rewrites more would change the digest
/// of a master's outdated file, and put that file in force.
enum ApplyConfiguration {
  static func of(_ object: JSONValue) -> JSONValue {
    guard let type = Schema.shared.type(of: ObjectReference(object).type) else { return object }
    return rewritten(object, field: "", TypedSchema(type))
  }

  /// Leaves out the nulls at these paths, such as `spec.rules[0].host`.
  ///
  /// The API drops a custom resource's null that its schema forbids, except in server-side apply. Other nulls can have
  /// a meaning, so the paths come from the API's refusal.
  static func withoutNulls(at paths: Set<String>, in value: JSONValue, path: String = "") -> JSONValue {
    if let items = value.array {
      return .array(items.enumerated().map { withoutNulls(at: paths, in: $1, path: "\(path)[\($0)]") })
    }
    guard var fields = value.object else { return value }
    fields.edit { name, value in
      let path = path.isEmpty ? name : "\(path).\(name)"
      value = withoutNulls(at: paths, in: value, path: path)
      return !(value.isNull && paths.contains(path))
    }
    return .object(fields)
  }

  private static func rewritten(_ value: JSONValue, field: String, _ schema: any MergeSchema) -> JSONValue {
    switch value {
    case .object(var fields):
      fields.edit { name, value in
        guard let inner = schema.field(name) else { return !value.isNull }
        value = rewritten(value, field: name, inner)
        return true
      }
      return .object(fields)
    case .array(let items):
      let items = items.map { rewritten($0, field: "", schema.element) }
      switch schema.form {
      case .leaf, .object: return .array(items)
      case .set: return .array(joined(items, field: field) { $0 })
      case .list(let keys):
        return .array(
          joined(items, field: field) { item in .array(keys.map { item[$0.name] ?? $0.defaultValue ?? .null })
          })
      }
    default: return value
    }
  }

  private static func joined(_ items: [JSONValue], field: String, key: (JSONValue) -> JSONValue)
    -> [JSONValue]
  {
    var items = items
    var places: [String: Int] = [:]
    for (index, item) in items.enumerated() where !item.isNull {
      guard let earlier = places.updateValue(index, forKey: key(item).text) else { continue }
      let reference = "$(\(item.string(at: "name")))"
      if items[earlier] == item, !item.string(at: "value").contains("$(") {
        items[index] = .null
        places[key(item).text] = earlier
      } else if field == "ports", let fields = items[earlier].object, item.object != nil,
        fields.allSatisfy({ item[$0.key] ?? $0.value == $0.value })
      {
        for (name, value) in fields { items[index][name] = value }
        items[earlier] = .null
      } else if field == "hostAliases" {
        items[index]["hostnames"] = .array(
          items[earlier].array(at: "hostnames") + item.array(at: "hostnames"))
        items[earlier] = .null
      } else if field == "env",
        !items[(earlier + 1)...index].contains(where: { $0.string(at: "value").contains(reference) })
      {
        items[earlier] = .null
      }
    }
    return items.filter { !$0.isNull }
  }
}
