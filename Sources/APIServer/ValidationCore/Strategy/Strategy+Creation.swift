package import KubeObject
package import KubeSchema

extension Strategy {
  /// Applies the defaults of the schema tables, and then those of this strategy.
  package func applyDefaults(to object: inout JSONValue, as kind: GroupVersionKind) {
    if let type = Schema.shared.type(of: kind) { SchemaDefaults.fill(&object, as: type) }
    defaults(&object)
  }

  /// Validates a new object: first its metadata, and then what is particular to its kind.
  package func creationErrors(
    of object: JSONValue, isNamespaced: Bool, _ context: StrategyContext
  ) -> [FieldError] {
    var errors = FieldErrors()
    if !isReview {
      MetadataValidation.check(object.value(at: "metadata"), nameRule, isNamespaced: isNamespaced, &errors)
      MetadataValidation.checkFinalizerNames(object.value(at: "metadata"), &errors)
    }
    validate(object, &errors, context)
    return errors.errors
  }

  /// A review is a question that is asked by posting an object. It has no name and is never stored.
  private var isReview: Bool {
    if case .anything = nameRule { return true }
    return false
  }
}
