package import KubeObject
internal import KubeSchema
package import ValidationCore

/// Whether an object may be stored: its metadata's checks come first, then its kind's. Runs after
/// `Preparation`.
package enum Validation {
  /// The parts of an object that may keep their errors as long as they do not change.
  private static let parts = [
    ["spec"], ["template"], ["spec", "template"], ["spec", "jobTemplate"], ["spec", "volumes"],
  ]

  package static func create(
    _ object: JSONValue, isNamespaced: Bool, _ context: StrategyContext
  ) -> [FieldError] {
    Strategy.of(context.kind).creationErrors(of: object, isNamespaced: isNamespaced, context)
  }

  package static func update(
    _ new: JSONValue, _ old: JSONValue, _ context: StrategyContext
  ) -> [FieldError] {
    var errors = FieldErrors()
    MetadataValidation.checkUpdate(new.value(at: "metadata"), old.value(at: "metadata"), &errors)
    MetadataValidation.checkFinalizerNames(new.value(at: "metadata"), &errors)
    let old = QuantitySpelling.align(old, with: new, as: context.kind)
    let rules = Strategy.of(context.kind)
    rules.validateUpdate(new, old, &errors, context)
    if errors.isEmpty { return [] }

    // An object that was stored under laxer rules may keep its invalid values. While its spec is unchanged, no
    // error in the spec keeps it from losing a finalizer. While its template is unchanged, it can be scaled.
    var existing = FieldErrors()
    rules.validateUpdate(old, old, &existing, context)
    let storedValues = Set(existing.errors.compactMap(invalidValue))
    let unchanged = parts.filter { new.optionalValue(atPath: $0) == old.optionalValue(atPath: $0) }
      .map { $0.joined(separator: ".") }.flatMap { [$0 + ".", $0 + "["] }
    let storedPaths = Set(
      existing.errors.map(\.path).filter { path in unchanged.contains { path.description.hasPrefix($0) } })
    return errors.errors.filter { error in
      !storedPaths.contains(error.path) && invalidValue(error).map(storedValues.contains) != true
    }
  }

  /// Identifies an invalid value of a field, wherever it stands in its lists. Returns nil for other errors.
  private static func invalidValue(_ error: FieldError) -> ExactText? {
    let path = error.path.description
    guard case .invalid = error.kind, path != "spec" else { return nil }
    return ExactText(path.filter { !$0.isNumber } + ": " + error.body)
  }
}
