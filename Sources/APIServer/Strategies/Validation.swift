package import KubeObject
internal import KubeSchema
package import ValidationCore

/// Whether an object may be stored: its metadata's checks come first, then its kind's. Runs after
/// `Preparation`.
package enum Validation {
  package static func create(
    _ object: JSONValue, isNamespaced: Bool, _ context: StrategyContext
  ) -> [FieldError] {
    StrategyTable[context.kind].strategy.creationErrors(of: object, isNamespaced: isNamespaced, context)
  }

  package static func update(
    _ new: JSONValue, _ old: JSONValue, _ context: StrategyContext
  ) -> [FieldError] {
    var errors = FieldErrors()
    MetadataValidation.checkUpdate(new.value(at: "metadata"), old.value(at: "metadata"), &errors)
    MetadataValidation.checkFinalizerNames(new.value(at: "metadata"), &errors)
    let old = QuantitySpelling.align(old, with: new, as: context.kind)
    let validate = StrategyTable[context.kind].strategy.validateUpdate
    validate(new, old, &errors, context)
    if errors.isEmpty { return [] }

    var existing = FieldErrors()
    validate(old, old, &existing, context)
    return Ratcheting.newErrors(errors.errors, existing: existing.errors, new: new, old: old)
  }
}
