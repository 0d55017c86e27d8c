package import CEL
internal import TimeZones

/// The CEL environment of Kubernetes 1.36.
package enum KubeEnvironment {
  /// CEL with all libraries that every expression in the API may use. It has no variables.
  package static let base: Environment = {
    let libraries: [[Function]] = [
      StringLibrary.functions, [StringFormat.function], RegexLibrary.functions, ListLibrary.functions,
      ListQueryLibrary.functions, SetLibrary.functions, URLValue.functions, IPValue.functions,
      CIDRValue.functions,
      QuantityValue.functions, SemverValue.functions, NamedFormat.functions, AuthorizerValue.functions,
    ]
    var environment = Environment.standard.extended(
      functions: Array(libraries.joined()), macros: [ListLibrary.sortBy],
      types: [IPValue.type, CIDRValue.type],
      validators: [StringFormat.issues, LiteralValidation.issues])
    environment.requiresHomogeneousLiterals = true
    return environment.withTimeZones(zones)
  }()

  /// The files are read when an expression first names a time zone.
  private static let zones = TimeZoneDatabase.read()

  /// The type of `quantity(text)`, for variables that hold quantities.
  package static let quantityType = QuantityValue.type

  /// `jsonpatch.escapeKey`, which mutating admission policies add: a key as a part of a JSON pointer (RFC 6901).
  package static let jsonPatchFunctions: [Function] = [
    .global("jsonpatch.escapeKey", [.string], .string, cost: RuntimeCost.traversal) {
      call throws(EvaluationError) in
      var escaped = ""
      for scalar in try call.string(0).unicodeScalars {
        escaped += scalar == "~" ? "~0" : scalar == "/" ? "~1" : String(scalar)
      }
      return .string(escaped)
    }
  ]
}

/// Kubernetes' limits on expressions.
package enum KubeLimits {
  /// The runtime cost of one evaluation.
  package static let perCall: UInt64 = 1_000_000
  /// The runtime cost of all rules of a custom resource, or of one binding of a policy.
  package static let budget: UInt64 = 10_000_000
  /// The runtime cost of the match conditions of one webhook or binding.
  package static let matchConditionsBudget: UInt64 = 2_500_000
  /// The bytes of the result of a `messageExpression`.
  package static let messageBytes = 5 * 1024
}
