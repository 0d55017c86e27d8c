package import KubeObject
package import KubePatch

/// A kind's strategy: how an object of it is completed, what is the server's in it, and what makes it
/// invalid.
package struct Strategy: Sendable {
  /// Rules of a kind that has none but the tables'.
  package static let plain = Strategy()

  /// What the tables of types can't express of a kind's defaults.
  package var defaults: @Sendable (inout JSONValue) -> Void = { _ in }
  package var prepareForCreate: @Sendable (inout JSONValue, StrategyContext) -> Void = { _, _ in }
  /// Keeps in the new object what isn't the client's to change, and counts generations.
  package var prepareForUpdate:
    @Sendable (_ new: inout JSONValue, _ old: JSONValue, StrategyContext) -> Void = {
      _, _, _ in
    }
  package var validate: @Sendable (JSONValue, inout FieldErrors, StrategyContext) -> Void = { _, _, _ in }
  package var validateUpdate:
    @Sendable (_ new: JSONValue, _ old: JSONValue, inout FieldErrors, StrategyContext) -> Void = {
      _, _, _, _ in
    }
  package var warnings: @Sendable (_ new: JSONValue, _ old: JSONValue?) -> [String] = { _, _ in [] }
  /// Takes away the fields that a write doesn't come to own, beyond what separates spec and status in all kinds.
  package var resetFields: @Sendable (FieldSet, _ subresource: String) -> FieldSet = { fields, _ in fields }
  package var nameRule = NameRule.dnsSubdomain
  package var hasGeneration = false
  package var allowsCreateOnUpdate = false
  package var allowsUnconditionalUpdate = true
  /// How long an object lives on after it was asked to go, when the deletion doesn't say; nil: it goes at
  /// once. Only pods ask for time.
  package var gracePeriodSeconds: @Sendable (_ object: JSONValue, _ requested: Int64?) -> Int64? = { _, _ in
    nil
  }

  package init() {}
}

extension Strategy {
  /// Returns the default strategy with the given changes.
  package static func made(_ change: (inout Strategy) -> Void) -> Strategy {
    var rules = Strategy.plain
    change(&rules)
    return rules
  }

  /// Applies `StatusStrategy` to creation and update.
  package mutating func separateStatus(generation: Bool = true, statusKeepsMetadata: Bool = false) {
    hasGeneration = generation
    prepareForCreate = { object, _ in StatusStrategy.create(&object, generation: generation) }
    prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        StatusStrategy.statusUpdate(&new, old, metadata: statusKeepsMetadata)
      } else {
        StatusStrategy.update(&new, old, generationOf: generation ? ["spec"] : [])
      }
    }
  }

  /// Uses the same validation for creation and update.
  package mutating func validateBoth(_ check: @escaping @Sendable (JSONValue, inout FieldErrors) -> Void) {
    validate = { object, errors, _ in check(object, &errors) }
    validateUpdate = { new, _, errors, _ in check(new, &errors) }
  }
}
