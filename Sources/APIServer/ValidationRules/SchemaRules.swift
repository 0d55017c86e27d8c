package import CEL
package import KubeObject

/// The validation rules of a CRD's schema (`x-kubernetes-validations`, KEP-2876), compiled.
package final class SchemaRules: Sendable {
  /// Nil for a schema without rules, which so takes no memory.
  let root: RuleNode?

  /// A rule that does not compile fails every value that it applies to. `RuleCheck` keeps such rules out.
  /// - schema: a structural `openAPIV3Schema`.
  package init(_ schema: JSONValue) {
    root = Self.hasRules(schema) ? RuleNode(root: schema) : nil
  }

  package var isEmpty: Bool { root == nil }

  /// Evaluates the rules. A rule that fails on a value that the update leaves as it was gives a warning.
  /// - old: nil for a creation.
  package func validate(_ object: JSONValue, old: JSONValue?) -> (errors: [FieldError], warnings: [String]) {
    guard let root else { return ([], []) }
    var evaluation = RuleEvaluation(at: nil, ratchets: old != nil)
    evaluation.visit(object, old: old, root)
    return (evaluation.errors, evaluation.warnings)
  }

  /// The type of the schema's objects in CEL.
  package static func type(of schema: JSONValue) -> DeclaredType? {
    RuleNode(root: schema, name: "Object").type
  }

  private static func hasRules(_ schema: JSONValue) -> Bool {
    if schema["x-kubernetes-validations"]?.array?.isEmpty == false { return true }
    if schema["properties"]?.object?.contains(where: { hasRules($0.1) }) == true { return true }
    return schema["items"].map(hasRules) == true || schema["additionalProperties"].map(hasRules) == true
  }
}
