internal import AdmissionExpressions
internal import CEL
internal import KubeCEL
internal import KubeObject
internal import ValidationCore

/// Validates the spec of a validating or a mutating admission policy, and compiles its expressions to do so.
struct AdmissionPolicyValidation {
  private static let maxAuditAnnotations = 20
  private static let maxAuditExpressionBytes = 5 * 1024
  /// Kubernetes has no such limit. The time to compile variables grows with the square of their number.
  private static let maxVariables = 1000
  private static let reservedWords: Set<String> = [
    "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if",
    "import", "let", "loop", "package", "namespace", "return", "var", "void", "while",
  ]

  private let spec: JSONValue
  private let path = FieldPath("spec")
  private var compiler: AdmissionCompiler

  static func check(_ policy: JSONValue, mutating: Bool, _ errors: inout FieldErrors) {
    let spec = policy.value(at: "spec")
    let hasParams = spec.hasValue(at: "paramKind")
    var validation = Self(spec: spec, compiler: AdmissionCompiler(params: hasParams ? .dyn : nil))
    let path = validation.path
    Checks.oneOf(spec.string(at: "failurePolicy"), ["Fail", "Ignore"], path.child("failurePolicy"), &errors)
    if hasParams { checkParamKind(spec.value(at: "paramKind"), path.child("paramKind"), &errors) }
    let constraints = path.child("matchConstraints")
    if let match = spec.optionalValue(at: "matchConstraints") {
      PolicyBindingValidation.check(match: match, mutating: mutating, constraints, &errors)
      if match.isEmpty(at: "resourceRules") { errors.required(constraints.child("resourceRules"), "") }
    } else {
      errors.required(constraints, "")
    }
    MatchConditions.validate(
      spec.array(at: "matchConditions"), hasParams: hasParams, path.child("matchConditions"), &errors)
    validation.addVariables(&errors)
    if mutating {
      validation.checkMutations(&errors)
    } else {
      validation.checkValidations(&errors)
      validation.checkAuditAnnotations(policyName: policy.name, &errors)
    }
  }

  private static func checkParamKind(_ paramKind: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    func report(_ field: String, _ value: String, _ messages: [String], prefix: String = "") {
      guard !messages.isEmpty else { return }
      errors.invalid(path.child(field), .string(value), prefix + messages.commaJoined())
    }
    let (apiVersion, kind) = (paramKind.string(at: "apiVersion"), paramKind.string(at: "kind"))
    let parts: [String] = apiVersion.split(separator: "/", omittingEmptySubsequences: false).map {
      String($0)
    }
    if apiVersion.isEmpty {
      errors.required(path.child("apiVersion"), "")
    } else if parts.count > 2 {
      report("apiVersion", apiVersion, ["unexpected GroupVersion string: \(apiVersion)"])
    } else if let version = parts.last {
      if parts.count == 2, !parts[0].isEmpty {
        report("apiVersion", parts[0], NameRules.dnsSubdomain(parts[0]))
      }
      if version.isEmpty {
        report("apiVersion", apiVersion, ["version must be specified"])
      } else {
        report("apiVersion", version, NameRules.dns1035Label(version))
      }
    }
    guard !kind.isEmpty else { return errors.required(path.child("kind"), "") }
    let prefix = "may have mixed case, but should otherwise match: "
    report("kind", kind, NameRules.dns1035Label(kind.lowercased()), prefix: prefix)
  }

  private mutating func addVariables(_ errors: inout FieldErrors) {
    let variables = spec.array(at: "variables")
    guard variables.count <= Self.maxVariables else {
      return errors.tooMany(path.child("variables"), variables.count, Self.maxVariables)
    }
    for (index, variable) in variables.enumerated() {
      let path = path.child("variables").index(index)
      let (name, source) = (variable.string(at: "name"), variable.string(at: "expression"))
      if name.withoutOuterSpace.isEmpty {
        errors.required(path.child("name"), "name is not specified")
      } else if !NameRules.cIdentifier(name).isEmpty || Self.reservedWords.contains(name) {
        errors.invalid(path.child("name"), .string(name), "must be a valid CEL identifier")
      }
      if source.withoutOuterSpace.isEmpty {
        errors.required(path.child("expression"), "expression is not specified")
      } else {
        compiler.addVariable(name, source).validate(path.child("expression"), &errors)
      }
    }
  }

  private func check(
    _ source: String, as purpose: AdmissionCompiler.Purpose, ifMissing detail: String, _ path: FieldPath,
    _ errors: inout FieldErrors
  ) {
    guard !source.withoutOuterSpace.isEmpty else { return errors.required(path, detail) }
    compiler.compile(source, as: purpose).validate(path, &errors)
  }

  private func checkValidations(_ errors: inout FieldErrors) {
    if spec.isEmpty(at: "validations"), spec.isEmpty(at: "auditAnnotations") {
      for field in ["validations", "auditAnnotations"] {
        errors.required(path.child(field), "validations or auditAnnotations must contain at least one item")
      }
    }
    for (index, validation) in spec.array(at: "validations").enumerated() {
      let path = path.child("validations").index(index)
      check(
        validation.string(at: "expression"), as: .condition, ifMissing: "expression is not specified",
        path.child("expression"), &errors)
      for field in ["messageExpression", "message"] where !validation.isEmpty(at: field) {
        let text = validation.string(at: field)
        if text.withoutOuterSpace.isEmpty {
          errors.invalid(path.child(field), .string(text), "must be non-empty if specified")
        } else if field == "messageExpression" {
          compiler.compile(text, as: .message).validate(path.child(field), &errors)
        } else if text.withoutOuterSpace.unicodeScalars.contains(where: { $0 == "\n" || $0 == "\r" }) {
          errors.invalid(path.child(field), .string(text), "must not contain line breaks")
        }
      }
      if let reason = validation.optionalString(at: "reason") {
        Checks.oneOf(
          reason, ["Forbidden", "Invalid", "RequestEntityTooLarge"], path.child("reason"), &errors)
      }
    }
  }

  private func checkAuditAnnotations(policyName: String, _ errors: inout FieldErrors) {
    let annotations = spec.array(at: "auditAnnotations")
    guard annotations.count <= Self.maxAuditAnnotations else {
      let detail = "must not have more than \(Self.maxAuditAnnotations) auditAnnotations"
      return errors.invalid(path.child("auditAnnotations"), .array(annotations), detail)
    }
    var keys: Set<ExactText> = []
    for (index, annotation) in annotations.enumerated() {
      let path = path.child("auditAnnotations").index(index)
      let (key, source) = (annotation.string(at: "key"), annotation.string(at: "valueExpression"))
      Checks.qualifiedName("\(policyName)/\(key)", path.child("key"), &errors)
      let sourcePath = path.child("valueExpression")
      if source.withoutOuterSpace.utf8.count > Self.maxAuditExpressionBytes {
        errors.required(sourcePath, "must not exceed \(Self.maxAuditExpressionBytes) bytes in length")
      } else {
        check(
          source, as: .auditAnnotation, ifMissing: "valueExpression is not specified", sourcePath, &errors)
      }
      if !keys.insert(ExactText(key)).inserted { errors.duplicate(path.child("key"), .string(key)) }
    }
  }

  private func checkMutations(_ errors: inout FieldErrors) {
    let mutations = spec.array(at: "mutations")
    if mutations.isEmpty {
      errors.required(path.child("mutations"), "mutations must contain at least one item")
    }
    for (index, mutation) in mutations.enumerated() {
      let path = path.child("mutations").index(index)
      let type = mutation.string(at: "patchType")
      let isJSONPatch = type == "JSONPatch"
      guard isJSONPatch || type == "ApplyConfiguration" else {
        Checks.requiredOneOf(type, ["ApplyConfiguration", "JSONPatch"], path.child("patchType"), &errors)
        continue
      }
      let (field, other) =
        isJSONPatch ? ("jsonPatch", "applyConfiguration") : ("applyConfiguration", "jsonPatch")
      if mutation.hasValue(at: field) {
        check(
          mutation.string(at: field, "expression").withoutOuterSpace,
          as: isJSONPatch ? .jsonPatch : .applyConfiguration, ifMissing: "", path.child(field, "expression"),
          &errors)
      } else {
        errors.required(path.child(field), "must be specified when patchType is \(type)")
      }
      if mutation.hasValue(at: other) {
        errors.invalid(
          path.child(other), .string("{\(other)}"), "must not be specified when patchType is \(type)")
      }
    }
    Checks.requiredOneOf(
      spec.string(at: "reinvocationPolicy"), ["IfNeeded", "Never"], path.child("reinvocationPolicy"), &errors)
  }
}
