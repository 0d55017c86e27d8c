internal import Conversions
internal import KubeObject
internal import ValidationCore

/// CustomResourceDefinitions: names, versions, columns and schemas. They come as they are stored, with what
/// all versions have alike beside the versions, and that is also how upstream's messages name it:
/// `spec.validation.openAPIV3Schema`.
enum CRDValidation {
  private static let spec = FieldPath("spec")
  static let accepted = FieldPath("status").child("acceptedNames")

  static func check(_ object: JSONValue, old: JSONValue?, _ errors: inout FieldErrors) {
    let object = CRDConversion.toV1beta1(object)
    let old = old.map(CRDConversion.toV1beta1)
    let values = object.value(at: "spec")
    if old == nil,
      object.string(at: "metadata", "name")
        != "\(values.string(at: "names", "plural")).\(values.string(at: "group"))"
    {
      errors.invalid(
        FieldPath("metadata").child("name"), .string(object.string(at: "metadata", "name")),
        "must be spec.names.plural+\".\"+spec.group")
    }
    checkGroup(values.string(at: "group"), &errors)
    Checks.requiredOneOf(values.string(at: "scope"), ["Cluster", "Namespaced"], spec.child("scope"), &errors)
    checkVersions(values, old?.value(at: "spec"), &errors)
    for field in ["plural", "singular", "kind", "listKind"] where values.string(at: "names", field).isEmpty {
      errors.required(spec.child("names").child(field), "")
    }
    checkNames(values.value(at: "names"), spec.child("names"), &errors)
    checkShared(values, old?.value(at: "spec"), &errors)
    checkConversion(values, &errors)
    if let old { checkFixed(values, old, &errors) }
    checkNames(object.value(at: "status", "acceptedNames"), accepted, &errors)
    checkStoredVersions(object, &errors)
    CRDApproval.check(object, old: old, &errors)
    if values.bool(at: "preserveUnknownFields"), old?.bool(at: "spec", "preserveUnknownFields") != true {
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
    let versions = values.array(at: "versions")
    let path = spec.child("versions")
    if !values.hasValue(at: "validation", "openAPIV3Schema") {
      for (index, version) in versions.enumerated() where !version.hasValue(at: "schema", "openAPIV3Schema") {
        errors.required(path.index(index).child("schema").child("openAPIV3Schema"), "")
      }
    }
    var names: Set<ExactText> = []
    for (index, version) in versions.enumerated() {
      let path = path.index(index)
      let name = version.string(at: "name")
      names.insert(ExactText(name))
      let problems = NameRules.dns1035Label(name)
      if !problems.isEmpty { errors.invalid(path.child("name"), .string(name), problems.commaJoined()) }
      checkDeprecation(version, path.child("deprecationWarning"), &errors)
      let before = old?.array(at: "versions").first { $0.string(at: "name") == name }
      var parts = CRDParts(version, path, schema: "schema", before)
      parts.hasStatus =
        version.hasValue(at: "subresources", "status") || values.hasValue(at: "subresources", "status")
      parts.commonSchema = values.value(at: "validation", "openAPIV3Schema")
      parts.check(&errors)
    }
    if names.count < versions.count {
      errors.invalid(path, values.value(at: "versions"), "must contain unique version names")
    }
    if versions.count(where: { $0.bool(at: "storage") }) != 1 {
      errors.invalid(
        path, values.value(at: "versions"), "must have exactly one version marked as storage version")
    }
  }

  /// What all versions have alike.
  private static func checkShared(_ values: JSONValue, _ old: JSONValue?, _ errors: inout FieldErrors) {
    var parts = CRDParts(values, spec, schema: "validation", old)
    parts.hasStatus =
      values.hasValue(at: "subresources", "status")
      || values.array(at: "versions").contains { $0.hasValue(at: "subresources", "status") }
    parts.check(&errors)
  }

  private static func checkDeprecation(_ version: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let text = version.optionalString(at: "deprecationWarning") else { return }
    func add(_ problem: String) { errors.invalid(path, .string(text), problem) }
    guard version.bool(at: "deprecated") else {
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
    for field in ["plural", "singular"] {
      let name = names.string(at: field)
      let problems = name.isEmpty ? [] : NameRules.dns1035Label(name)
      if !problems.isEmpty { errors.invalid(path.child(field), .string(name), problems.commaJoined()) }
    }
    for field in ["kind", "listKind"] {
      let name = names.string(at: field)
      let problems = name.isEmpty ? [] : NameRules.dns1035Label(name.lowercased())
      if !problems.isEmpty {
        errors.invalid(
          path.child(field), .string(name),
          "may have mixed case, but should otherwise match: \(problems.commaJoined())")
      }
    }
    func checkAll(_ field: String) {
      for (index, name) in names.strings(at: field).enumerated() {
        let problems = NameRules.dns1035Label(name)
        if !problems.isEmpty {
          errors.invalid(path.child(field).index(index), .string(name), problems.commaJoined())
        }
      }
    }
    checkAll("shortNames")
    if !names.string(at: "kind").isEmpty, names.string(at: "kind") == names.string(at: "listKind") {
      errors.invalid(
        path.child("listKind"), .string(names.string(at: "listKind")), "kind and listKind may not be the same"
      )
    }
    checkAll("categories")
  }

  private static func checkConversion(_ values: JSONValue, _ errors: inout FieldErrors) {
    guard let conversion = values.optionalValue(at: "conversion") else { return }
    let path = spec.child("conversion")
    let strategy = conversion.string(at: "strategy")
    if strategy != "None", values.bool(at: "preserveUnknownFields") {
      errors.invalid(
        path.child("strategy"), .string(strategy), "must be None if spec.preserveUnknownFields is true")
    }
    Checks.requiredOneOf(strategy, ["None", "Webhook"], path.child("strategy"), &errors)
    let versions = path.child("conversionReviewVersions")
    let client = path.child("webhookClientConfig")
    if strategy == "Webhook" {
      if let config = conversion.optionalValue(at: "webhookClientConfig") {
        Checks.webhookClientConfig(config, client, &errors)
      } else {
        errors.required(client, "required when strategy is set to Webhook")
      }
      let words = conversion.strings(at: "conversionReviewVersions")
      if words.isEmpty {
        errors.required(versions, "")
      } else if !words.contains("v1"), !words.contains("v1beta1") {
        errors.invalid(
          versions, conversion.value(at: "conversionReviewVersions"),
          "must include at least one of v1, v1beta1")
      }
      return
    }
    let why = "should not be set when strategy is not set to Webhook"
    if conversion.hasValue(at: "webhookClientConfig") { errors.forbidden(client, why) }
    if !conversion.strings(at: "conversionReviewVersions").isEmpty { errors.forbidden(versions, why) }
  }

  /// What stays, partly only once the names are established.
  private static func checkFixed(_ values: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    func unchanged(_ names: String...) {
      let path = names.reduce(spec) { $0.child($1) }
      Checks.unchanged(
        values.optionalValue(atPath: names), old.optionalValue(atPath: ["spec"] + names), path, &errors)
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
    let stored = object.strings(at: "status", "storedVersions")
    if stored.isEmpty {
      errors.invalid(path, .array([]), "must have at least one stored version")
      return
    }
    var known: Set<ExactText> = []
    for version in object.array(at: "spec", "versions") {
      let name = version.string(at: "name")
      known.insert(ExactText(name))
      if version.bool(at: "storage"), !stored.contains(name) {
        errors.invalid(
          path, object.value(at: "status", "storedVersions"), "must have the storage version \(name)")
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
