internal import KubeObject

/// The schemas that a schema of a custom resource holds, itself among them.
enum CRDSchemas {
  private static let single = ["items", "additionalProperties", "not"]
  private static let listed = ["allOf", "anyOf", "oneOf"]

  /// Goes through all of them, the outer before the inner.
  static func visit(
    _ schema: JSONValue, _ path: FieldPath, _ body: (JSONValue, FieldPath) -> Void
  ) {
    body(schema, path)
    for (name, inner) in schema.object(at: "properties") {
      visit(inner, path.child("properties").key(name), body)
    }
    for name in single where schema[name]?.object != nil {
      visit(schema.value(at: name), path.child(name), body)
    }
    for name in listed {
      for (index, inner) in schema.array(at: name).enumerated() {
        visit(inner, path.child(name).index(index), body)
      }
    }
  }

  static func contains(_ schema: JSONValue, where matches: (JSONValue) -> Bool) -> Bool {
    if matches(schema) { return true }
    for (_, inner) in schema.object(at: "properties") where contains(inner, where: matches) { return true }
    return single.contains { schema[$0]?.object != nil && contains(schema.value(at: $0), where: matches) }
      || listed.contains { schema.array(at: $0).contains { contains($0, where: matches) } }
  }
}
