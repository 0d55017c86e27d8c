internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Reviews of access and of tokens: questions that are answered, not stored.
enum AuthReviewStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: access, kind: "SubjectAccessReview"): subjectReview,
    GroupKind(group: access, kind: "LocalSubjectAccessReview"): localReview,
    GroupKind(group: access, kind: "SelfSubjectAccessReview"): selfReview,
    GroupKind(group: access, kind: "SelfSubjectRulesReview"): nameless,
    GroupKind(group: tokens, kind: "TokenReview"): nameless,
    GroupKind(group: tokens, kind: "SelfSubjectReview"): nameless,
    GroupKind(group: tokens, kind: "TokenRequest"): tokenRequest,
  ]
  private static let access = "authorization.k8s.io"
  private static let tokens = "authentication.k8s.io"
  private static let spec = FieldPath("spec")

  private static let nameless = Strategy.made { $0.nameRule = .anything }

  private static let subjectReview = Strategy.made { rules in
    rules.nameRule = .anything
    rules.validate = { review, errors, _ in
      checkAttributes(review, &errors)
      checkSubject(review, &errors)
      checkMetadata(review, mayHaveNamespace: false, &errors)
    }
  }

  private static let selfReview = Strategy.made { rules in
    rules.nameRule = .anything
    rules.validate = { review, errors, _ in
      checkAttributes(review, &errors)
      checkMetadata(review, mayHaveNamespace: false, &errors)
    }
  }

  private static let localReview = Strategy.made { rules in
    rules.nameRule = .anything
    rules.validate = { review, errors, _ in
      checkAttributes(review, &errors)
      checkSubject(review, &errors)
      checkMetadata(review, mayHaveNamespace: true, &errors)
      let namespace = review.string(at: "spec", "resourceAttributes", "namespace")
      if review.hasValue(at: "spec", "resourceAttributes"),
        namespace != review.string(at: "metadata", "namespace")
      {
        errors.invalid(
          spec.child("resourceAttributes").child("namespace"), .string(namespace),
          "must match metadata.namespace")
      }
      if review.hasValue(at: "spec", "nonResourceAttributes") {
        errors.invalid(
          spec.child("nonResourceAttributes"), review.value(at: "spec", "nonResourceAttributes"),
          "disallowed on this kind of request")
      }
    }
  }

  private static let tokenRequest = Strategy.made { rules in
    rules.nameRule = .anything
    rules.defaults = { request in
      if request["spec"] == nil { request["spec"] = [:] }
      request.updateIfPresent("spec") { $0.setDefault("expirationSeconds", 3600) }
    }
    rules.validate = { request, errors, _ in
      let seconds = request.int64(at: "spec", "expirationSeconds")
      let path = spec.child("expirationSeconds")
      if seconds < 600 {
        errors.invalid(path, .integer(seconds), "may not specify a duration less than 10 minutes")
      } else if seconds > 1 << 32 {
        errors.invalid(path, .integer(seconds), "may not specify a duration larger than 2^32 seconds")
      }
    }
  }

  private static func checkAttributes(_ review: JSONValue, _ errors: inout FieldErrors) {
    let resource = review.optionalValue(at: "spec", "resourceAttributes")
    let other = review.optionalValue(at: "spec", "nonResourceAttributes")
    if let other, resource != nil {
      errors.invalid(
        spec.child("nonResourceAttributes"), other,
        "cannot be specified in combination with resourceAttributes")
    }
    if resource == nil && other == nil {
      errors.invalid(
        spec.child("resourceAttributes"), .null,
        "exactly one of nonResourceAttributes or resourceAttributes must be specified")
    }
    guard let resource else { return }
    for kind in ["fieldSelector", "labelSelector"] {
      guard let selector = resource.optionalValue(at: kind) else { continue }
      let path = spec.child("resourceAttributes").child(kind)
      let isRaw = !selector.string(at: "rawSelector").isEmpty
      if isRaw && !selector.array(at: "requirements").isEmpty {
        errors.invalid(
          path.child("rawSelector"), selector.value(at: "rawSelector"),
          "may not specified at the same time as requirements")
      } else if !isRaw && selector.array(at: "requirements").isEmpty {
        errors.required(
          path.child("requirements"), "when \(kind) is specified, requirements or rawSelector is required")
      }
      // A newer client may know more operators.
      Checks.list(selector.array(at: "requirements"), path.child("requirements"), &errors) {
        requirement, path, errors in
        if kind == "labelSelector" {
          return Checks.labelRequirement(requirement, allowsUnknownOperator: true, path, &errors)
        }
        if requirement.isEmpty(at: "key") { errors.required(path.child("key"), "must be specified") }
        Checks.requirementValues(requirement, path, &errors)
      }
    }
  }

  private static func checkSubject(_ review: JSONValue, _ errors: inout FieldErrors) {
    if review.string(at: "spec", "user").isEmpty && review.array(at: "spec", "groups").isEmpty {
      errors.invalid(
        spec.child("user"), .string(review.string(at: "spec", "user")),
        "at least one of user or group must be specified")
    }
  }

  private static func checkMetadata(
    _ review: JSONValue, mayHaveNamespace: Bool, _ errors: inout FieldErrors
  ) {
    var metadata = review.object(at: "metadata")
    for field in ["managedFields", "creationTimestamp"] { metadata[field] = nil }
    if mayHaveNamespace { metadata["namespace"] = nil }
    for (_, value) in metadata where !value.isNull {
      errors.invalid(
        FieldPath("metadata"), review.value(at: "metadata"),
        mayHaveNamespace ? "must be empty except for namespace" : "must be empty")
      return
    }
  }
}
