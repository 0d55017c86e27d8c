internal import KubeObject

/// CustomResourceDefinitions: names, versions, columns and schemas. They come as they are stored, with what
/// all versions have alike beside the versions, and that is also how upstream's messages name it:
/// `spec.validation.openAPIV3Schema`.
enum DefinitionValidation {
  private static let spec = FieldPath("spec")
  static let accepted = FieldPath("status").child("acceptedNames")

  static func check(_ object: JSONValue, old: JSONValue?, _ errors: inout FieldErrors) {
    let object = DefinitionConversion.toV1beta1(object)
    let old = old.map(DefinitionConversion.toV1beta1)
    let values = object.part("spec")
    if old == nil,
      object.word("metadata", "name") != "\(values.word("names", "plural")).\(values.word("group"))"
    {
      errors.invalid(
        FieldPath("metadata").child("name"), .string(object.word("metadata", "name")),
        "must be spec.names.plural+\".\"+spec.group")
    }
    checkGroup(values.word("group"), &errors)
    Checks.requiredOneOf(values.word("scope"), ["Cluster", "Namespaced"], spec.child("scope"), &errors)
    checkVersions(values, old?.part("spec"), &errors)
    for member in ["plural", "singular", "kind", "listKind"] where values.word("names", member).isEmpty {
      errors.required(spec.child("names").child(member), "")
    }
    checkNames(values.part("names"), spec.child("names"), &errors)
    checkShared(values, old?.part("spec"), &errors)
    checkConversion(values, &errors)
    if let old { checkFixed(values, old, &errors) }
    checkNames(object.part("status", "acceptedNames"), accepted, &errors)
    checkStoredVersions(object, &errors)
    DefinitionApproval.check(object, old: old, &errors)
    if values.flag("preserveUnknownFields"), old?.flag("spec", "preserveUnknownFields") != true {
      errors.invalid(
        spec.child("preserveUnknownFields"), true,
        "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead"
      )
    }
  }

  private static func checkGroup(_ group: String, _ errors: inout FieldErrors) {
    let path = spec.child("group")
    let problems = NameRules.dnsSubdomain(group)
    if group.isEmpty {
      errors.required(path, "")
    } else if !problems.isEmpty {
      errors.invalid(path, .string(group), problems.commaJoined())
    } else if !group.utf8.contains(UInt8(ascii: ".")) {
      errors.invalid(path, .string(group), "should be a domain with at least one dot")
    }
  }

  private static func checkVersions(_ values: JSONValue, _ old: JSONValue?, _ errors: inout FieldErrors) {
    let versions = values.items("versions")
    let path = spec.child("versions")
    if !values.has("validation", "openAPIV3Schema") {
      for (index, version) in versions.enumerated() where !version.has("schema", "openAPIV3Schema") {
        errors.required(path.index(index).child("schema").child("openAPIV3Schema"), "")
      }
    }
    var names: Set<ExactText> = []
    for (index, version) in versions.enumerated() {
      let path = path.index(index)
      let name = version.word("name")
      names.insert(ExactText(name))
      let problems = NameRules.dns1035Label(name)
      if !problems.isEmpty { errors.invalid(path.child("name"), .string(name), problems.commaJoined()) }
      checkDeprecation(version, path.child("deprecationWarning"), &errors)
      let before = old?.items("versions").first { $0.word("name") == name }
      var parts = DefinitionParts(version, path, schema: "schema", before)
      parts.hasStatus = version.has("subresources", "status") || values.has("subresources", "status")
      parts.commonSchema = values.part("validation", "openAPIV3Schema")
      parts.check(&errors)
    }
    if names.count < versions.count {
      errors.invalid(path, values.part("versions"), "must contain unique version names")
    }
    if versions.count(where: { $0.flag("storage") }) != 1 {
      errors.invalid(path, values.part("versions"), "must have exactly one version marked as storage version")
    }
  }

  /// What all versions have alike.
  private static func checkShared(_ values: JSONValue, _ old: JSONValue?, _ errors: inout FieldErrors) {
    var parts = DefinitionParts(values, spec, schema: "validation", old)
    parts.hasStatus =
      values.has("subresources", "status")
      || values.items("versions").contains { $0.has("subresources", "status") }
    parts.check(&errors)
  }

  private static func checkDeprecation(_ version: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let text = version.optionalWord("deprecationWarning") else { return }
    func add(_ problem: String) { errors.invalid(path, .string(text), problem) }
    guard version.flag("deprecated") else {
      add("can only be set for deprecated versions")
      return
    }
    if text.utf8.count > 256 { add("must be <= 256 characters long") }
    if text.isEmpty { add("must not be an empty string") }
    var offset = 0
    for scalar in text.unicodeScalars {
      let isPrinted =
        switch scalar.properties.generalCategory {
        case .control, .format, .unassigned, .surrogate, .privateUse, .lineSeparator, .paragraphSeparator:
          false
        case .spaceSeparator: scalar == " "
        default: true
        }
      if !isPrinted {
        add("must only contain printable UTF-8 characters; non-printable character found at index \(offset)")
        break
      }
      offset += UTF8.width(scalar)
    }
  }

  static func checkNames(_ names: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    for member in ["plural", "singular"] {
      let name = names.word(member)
      let problems = name.isEmpty ? [] : NameRules.dns1035Label(name)
      if !problems.isEmpty { errors.invalid(path.child(member), .string(name), problems.commaJoined()) }
    }
    for member in ["kind", "listKind"] {
      let name = names.word(member)
      let problems = name.isEmpty ? [] : NameRules.dns1035Label(name.lowercased())
      if !problems.isEmpty {
        errors.invalid(
          path.child(member), .string(name),
          "may have mixed case, but should otherwise match: \(problems.commaJoined())")
      }
    }
    func checkAll(_ member: String) {
      for (index, name) in names.words(member).enumerated() {
        let problems = NameRules.dns1035Label(name)
        if !problems.isEmpty {
          errors.invalid(path.child(member).index(index), .string(name), problems.commaJoined())
        }
      }
    }
    checkAll("shortNames")
    if !names.word("kind").isEmpty, names.word("kind") == names.word("listKind") {
      errors.invalid(
        path.child("listKind"), .string(names.word("listKind")), "kind and listKind may not be the same")
    }
    checkAll("categories")
  }

  private static func checkConversion(_ values: JSONValue, _ errors: inout FieldErrors) {
    guard let conversion = values.walk(["conversion"]) else { return }
    let path = spec.child("conversion")
    let strategy = conversion.word("strategy")
    if strategy != "None", values.flag("preserveUnknownFields") {
      errors.invalid(
        path.child("strategy"), .string(strategy), "must be None if spec.preserveUnknownFields is true")
    }
    Checks.requiredOneOf(strategy, ["None", "Webhook"], path.child("strategy"), &errors)
    let versions = path.child("conversionReviewVersions")
    let client = path.child("webhookClientConfig")
    if strategy == "Webhook" {
      if let config = conversion.walk(["webhookClientConfig"]) {
        WebhookValidation.checkClient(config, client, &errors)
      } else {
        errors.required(client, "required when strategy is set to Webhook")
      }
      let words = conversion.words("conversionReviewVersions")
      if words.isEmpty {
        errors.required(versions, "")
      } else if !words.contains("v1"), !words.contains("v1beta1") {
        errors.invalid(
          versions, conversion.part("conversionReviewVersions"), "must include at least one of v1, v1beta1")
      }
      return
    }
    let why = "should not be set when strategy is not set to Webhook"
    if conversion.has("webhookClientConfig") { errors.forbidden(client, why) }
    if !conversion.words("conversionReviewVersions").isEmpty { errors.forbidden(versions, why) }
  }

  /// What stays, partly only once the names are established.
  private static func checkFixed(_ values: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    func unchanged(_ names: String...) {
      let path = names.reduce(spec) { $0.child($1) }
      Checks.unchanged(values.walk(names), old.walk(["spec"] + names), path, &errors)
    }
    if old.holds("Established") {
      unchanged("scope")
      unchanged("names", "kind")
    }
    unchanged("group")
    unchanged("names", "plural")
  }

  private static func checkStoredVersions(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("storedVersions")
    let stored = object.words("status", "storedVersions")
    if stored.isEmpty {
      errors.invalid(path, .array([]), "must have at least one stored version")
      return
    }
    var known: Set<ExactText> = []
    for version in object.items("spec", "versions") {
      let name = version.word("name")
      known.insert(ExactText(name))
      if version.flag("storage"), !stored.contains(name) {
        errors.invalid(path, object.part("status", "storedVersions"), "must have the storage version \(name)")
      }
    }
    for (index, version) in stored.enumerated() where !known.contains(ExactText(version)) {
      errors.invalid(
        path.index(index), .string(version),
        "missing from spec.versions; \(version) was previously a storage version, and must remain in spec.versions "
          + "until a storage migration ensures no data remains persisted in \(version) and removes \(version) from "
          + "status.storedVersions")
    }
  }
}
