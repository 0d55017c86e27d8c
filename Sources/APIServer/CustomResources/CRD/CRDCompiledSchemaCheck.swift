package import KubeObject
internal import Regex
internal import ValidationRules

/// The validation of a CRD that needs its compiled schema: patterns that are not regular expressions,
/// defaults that the schema itself rejects, and validation rules. It runs after `CRDStrategy` has accepted the object.
package struct CRDCompiledSchemaCheck {
  private var errors: [FieldError] = []
  private var patterns = RegexCache()

  /// - old: the CRD before an update; an unchanged schema is not validated again.
  /// - isCancelled: is asked before each pattern. Once it is true, the check throws 504.
  package static func errors(in crd: JSONValue, old: JSONValue?, isCancelled: () -> Bool = { false })
    throws(APIStatus) -> [FieldError]
  {
    let new = try schemas(of: crd)
    let before = try old.map { old throws(APIStatus) in try schemas(of: old) } ?? []
    var check = CRDCompiledSchemaCheck()
    for (path, schema) in new where !before.contains(where: { $0.schema == schema }) {
      check.checkPatterns(schema, path, isCancelled)
      if isCancelled() { throw .timeout("the request was cancelled") }
      guard check.errors.isEmpty else { continue }
      let root = SchemaNode(schema, &check.patterns)
      check.checkDefaults(schema, root, path)
      if check.errors.isEmpty { check.errors = RuleCheck.errors(in: schema, at: path) }
    }
    return check.errors
  }

  /// Where messages find them: one for all versions that have the same.
  private static func schemas(
    of crd: JSONValue
  ) throws(APIStatus) -> [(path: FieldPath, schema: JSONValue)] {
    let spec = try CRD.converted(crd, to: "v1beta1")["spec"] ?? .null
    let path = FieldPath("spec")
    var schemas: [(path: FieldPath, schema: JSONValue)] = []
    if let common = spec.at("validation", "openAPIV3Schema") {
      schemas.append((path.child("validation", "openAPIV3Schema"), common))
    }
    for (index, version) in (spec["versions"]?.array ?? []).enumerated() {
      guard let schema = version.at("schema", "openAPIV3Schema") else { continue }
      schemas.append((path.child("versions").index(index).child("schema", "openAPIV3Schema"), schema))
    }
    return schemas
  }

  private mutating func checkPatterns(_ schema: JSONValue, _ path: FieldPath, _ isCancelled: () -> Bool) {
    var found: [FieldError] = []
    CRDSchemas.visit(schema, path) { schema, path in
      guard let text = schema["pattern"]?.string, !text.isEmpty, !isCancelled() else { return }
      guard case .failure(let error) = patterns.pattern(text) else { return }
      found.append(
        .invalid(
          path.child("pattern"), .string(text),
          "must be a valid regular expression, but isn't: \(error.message)"))
    }
    errors += found
  }

  private mutating func checkDefaults(_ schema: JSONValue, _ node: SchemaNode, _ path: FieldPath) {
    if let value = node.defaultValue { checkDefault(value, node, path.child("default")) }
    if let items = schema["items"], let inner = node.items {
      checkDefaults(items, inner, path.child("items"))
    }
    for (name, field) in schema["properties"]?.object ?? JSONObject() {
      guard let inner = node.properties[ExactText(name)], inner.defaultValue != nil || inner.hasDefaults
      else {
        continue
      }
      checkDefaults(field, inner, path.child("properties").key(name))
    }
  }

  private mutating func checkDefault(_ value: JSONValue, _ node: SchemaNode, _ path: FieldPath) {
    var pruned = value
    if !SchemaPruning.prune(&pruned, by: node, isWhole: node.isEmbedded).isEmpty {
      errors.append(.invalid(path, value, "must not have unknown fields"))
    }
    func placed(_ error: FieldError) -> FieldError {
      FieldError(error.kind, path.child(error.path.description), error.badValue, error.detail)
    }
    do throws(FieldError) {
      _ = try EmbeddedResources.read(&pruned, by: node)
    } catch {
      errors.append(placed(error))
      return
    }
    let embedded = EmbeddedResources.errors(in: value, by: node)
    errors +=
      embedded.isEmpty
      ? SchemaValidation.errors(in: value, by: node, at: path.description) : embedded.map(placed)
  }
}
