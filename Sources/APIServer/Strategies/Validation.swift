package import KubeObject
internal import KubeSchema
package import ValidationCore

/// Whether an object may be stored: its metadata's checks come first, then its kind's. Runs after
/// `Preparation`.
package enum Validation {
  package static func create(
    _ object: JSONValue, isNamespaced: Bool, _ context: StrategyContext
  ) -> [FieldError] {
    let rules = Strategy.of(context.kind)
    var errors = FieldErrors()
    if !isReview(rules) {
      MetadataValidation.check(
        object.value(at: "metadata"), rules.nameRule, isNamespaced: isNamespaced, &errors)
      MetadataValidation.checkFinalizerNames(object.value(at: "metadata"), &errors)
    }
    rules.validate(object, &errors, context)
    return errors.errors
  }

  package static func update(
    _ new: JSONValue, _ old: JSONValue, _ context: StrategyContext
  ) -> [FieldError] {
    var errors = FieldErrors()
    MetadataValidation.checkUpdate(new.value(at: "metadata"), old.value(at: "metadata"), &errors)
    MetadataValidation.checkFinalizerNames(new.value(at: "metadata"), &errors)
    Strategy.of(context.kind).validateUpdate(new, old, &errors, context)
    guard !errors.isEmpty, new["spec"] == old["spec"] else { return errors.errors }
    // A spec that was stored under laxer rules must not keep its object from losing a finalizer.
    var existing = FieldErrors()
    Strategy.of(context.kind).validateUpdate(old, old, &existing, context)
    let tolerated = Set(existing.errors.map(\.path).filter { $0.description.hasPrefix("spec.") })
    return errors.errors.filter { !tolerated.contains($0.path) }
  }

  /// Questions that are asked by posting an object have no name and are never stored.
  private static func isReview(_ rules: Strategy) -> Bool {
    if case .anything = rules.nameRule { return true }
    return false
  }
}
