internal import KubeObject
internal import ValidationCore

/// What schemas of custom resources may say (KEP-1111, KEP-2337), apart from being structural.
struct CRDSchemaCheck {
  /// What holds for all within a schema.
  private struct Surroundings {
    /// Why no defaults may be there.
    var noDefaults: String?
    /// Whether it is in an object's `metadata`, `apiVersion` or `kind`.
    var isOwnField = false
  }

  private static let types = ["array", "boolean", "integer", "number", "object", "string"]
  private static let unsupported = ["id", "patternProperties", "definitions", "$schema"]
  private static let unsupportedEvenEmpty = ["additionalItems", "dependencies", "$ref"]

  private var errors: FieldErrors

  static func check(
    _ schema: JSONValue, _ path: FieldPath, hasStatus: Bool, _ errors: inout FieldErrors
  ) {
    var check = CRDSchemaCheck(errors: errors)
    if hasStatus { check.checkRoot(schema, path) }
    if schema.bool(at: "nullable") {
      check.errors.forbidden(path.child("nullable"), "nullable cannot be true at the root")
    }
    let isReadable = !CRDSchemas.contains(schema) { schema in
      unsupported.contains { !schema.isEmpty(at: $0) }
        || unsupportedEvenEmpty.contains { schema.hasValue(at: $0) }
        || schema["items"]?.array != nil
    }
    if isReadable {
      for error in StructuralCheck.errors(in: schema, path) { check.errors.add(error) }
    }
    check.check(schema, path, Surroundings(), isRoot: true)
    errors = check.errors
  }

  /// The status is checked by its own part of the schema alone, so nothing may be said about all together.
  private mutating func checkRoot(_ schema: JSONValue, _ path: FieldPath) {
    let type = schema.string(at: "type")
    if !type.isEmpty, type != "object" {
      errors.invalid(
        path.child("type"), .string(type),
        "only \"object\" is allowed as the type at the root of the schema if the status subresource is enabled"
      )
    }
    let refused = [
      "id", "$schema", "$ref", "maxProperties", "minProperties", "enum", "allOf", "oneOf", "anyOf", "not",
      "additionalProperties", "patternProperties", "dependencies", "additionalItems", "definitions",
      "default",
      "nullable", "x-kubernetes-embedded-resource", "x-kubernetes-int-or-string",
      "x-kubernetes-list-map-keys",
      "x-kubernetes-list-type", "x-kubernetes-map-type",
    ]
    guard refused.contains(where: { !schema.isEmpty(at: $0) && schema.optionalBool(at: $0) != false }) else {
      return
    }
    errors.invalid(
      path, schema,
      "only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength "
        + "Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example "
        + "XPreserveUnknownFields XValidations] fields are allowed at the root of the schema if the status "
        + "subresource is enabled")
  }

  private mutating func check(
    _ schema: JSONValue, _ path: FieldPath, _ around: Surroundings, isRoot: Bool = false
  ) {
    checkSupported(schema, path, around)
    checkFields(schema, path, around, isRoot: isRoot)
    if let inner = schema.optionalValue(at: "not") { check(inner, path.child("not"), around) }
    for name in ["allOf", "oneOf", "anyOf"] {
      for (index, inner) in schema.array(at: name).enumerated() {
        check(inner, path.child(name).index(index), around)
      }
    }
    if let items = schema.optionalValue(at: "items"), items.object != nil {
      check(items, path.child("items"), around)
    }
    let preserve = "x-kubernetes-preserve-unknown-fields"
    if schema.optionalBool(at: preserve) == false {
      errors.invalid(path.child(preserve), false, "must be true or undefined")
    }
    checkMapType(schema, path)
    checkListType(schema, path)
    checkMapKeys(schema, path)
    checkElements(schema, path)
  }

  private mutating func checkSupported(_ schema: JSONValue, _ path: FieldPath, _ around: Surroundings) {
    let type = schema.string(at: "type")
    if !type.isEmpty { Checks.oneOf(type, Self.types, path.child("type"), &errors) }
    if let why = around.noDefaults, schema.hasValue(at: "default") {
      errors.forbidden(path.child("default"), "must not be set " + why)
    }
    for name in Self.unsupported where !schema.isEmpty(at: name) {
      errors.forbidden(path.child(name), "\(name) is not supported")
    }
    for name in Self.unsupportedEvenEmpty where schema.hasValue(at: name) {
      errors.forbidden(path.child(name), "\(name) is not supported")
    }
    if type == "null" {
      errors.forbidden(path.child("type"), "type cannot be set to null, use nullable as an alternative")
    }
    if schema["items"]?.array != nil {
      errors.forbidden(path.child("items"), "items must be a schema object and not an array")
    }
    if around.isOwnField, schema.bool(at: "x-kubernetes-embedded-resource") {
      errors.forbidden(
        path.child("x-kubernetes-embedded-resource"), "must not be used inside of resource meta")
    }
    if schema.bool(at: "uniqueItems") {
      errors.forbidden(
        path.child("uniqueItems"),
        "uniqueItems cannot be set to true since the runtime complexity becomes quadratic")
    }
  }

  private mutating func checkFields(
    _ schema: JSONValue, _ path: FieldPath, _ around: Surroundings, isRoot: Bool
  ) {
    let fields = schema.object(at: "properties")
    if let additional = schema.optionalValue(at: "additionalProperties") {
      let path = path.child("additionalProperties")
      if !fields.isEmpty, additional.bool != true {
        errors.forbidden(path, "additionalProperties and properties are mutual exclusive")
      }
      if additional.object != nil {
        var around = around
        if around.isOwnField {
          around.noDefaults = "inside additionalProperties applying to object metadata"
        }
        check(additional, path, around)
      }
    }
    for (name, field) in fields {
      var around = around
      if isRoot || schema.bool(at: "x-kubernetes-embedded-resource"),
        ["metadata", "kind", "apiVersion"].contains(name)
      {
        around.isOwnField = true
        if isRoot { around.noDefaults = "in top-level \(name)" }
      }
      check(field, path.child("properties").key(name), around)
    }
  }

  private mutating func checkMapType(_ schema: JSONValue, _ path: FieldPath) {
    guard let form = schema.optionalString(at: "x-kubernetes-map-type") else { return }
    checkType(schema, path, "object", "must be object if x-kubernetes-map-type is specified")
    Checks.oneOf(form, ["atomic", "granular"], path.child("x-kubernetes-map-type"), &errors)
  }

  /// Whether the schema is of the type; the errors say so where not.
  @discardableResult
  private mutating func checkType(
    _ schema: JSONValue, _ path: FieldPath, _ wanted: String, _ why: String
  ) -> Bool {
    let type = schema.string(at: "type")
    if type == wanted { return true }
    if type.isEmpty {
      errors.required(path.child("type"), why)
    } else {
      errors.invalid(path.child("type"), .string(type), why)
    }
    return false
  }

  private mutating func checkListType(_ schema: JSONValue, _ path: FieldPath) {
    guard let form = schema.optionalString(at: "x-kubernetes-list-type") else { return }
    let isList = checkType(schema, path, "array", "must be array if x-kubernetes-list-type is specified")
    if isList, form == "set" {
      let element = schema.value(at: "items")
      let why = "must be atomic as item of a list with x-kubernetes-list-type=set"
      let name = element.string(at: "type") == "array" ? "x-kubernetes-list-type" : "x-kubernetes-map-type"
      let inner = element.optionalString(at: name)
      let isWrong =
        switch element.string(at: "type") {
        case "array": inner != nil && inner != "atomic"
        case "object": inner != "atomic"
        default: false
        }
      if isWrong { errors.invalid(path.child("items").child(name), inner.map { .string($0) } ?? .null, why) }
    }
    Checks.oneOf(form, ["atomic", "set", "map"], path.child("x-kubernetes-list-type"), &errors)
  }

  private mutating func checkMapKeys(_ schema: JSONValue, _ path: FieldPath) {
    let keys = schema.strings(at: "x-kubernetes-list-map-keys")
    let keysPath = path.child("x-kubernetes-list-map-keys")
    let form = schema.optionalString(at: "x-kubernetes-list-type")
    if !keys.isEmpty, form != "map" {
      let why = "must be map if x-kubernetes-list-map-keys is non-empty"
      let path = path.child("x-kubernetes-list-type")
      if let form { errors.invalid(path, .string(form), why) } else { errors.required(path, why) }
    }
    guard form == "map" else { return }
    if keys.isEmpty { errors.required(keysPath, "must not be empty if x-kubernetes-list-type is map") }
    guard let element = schema.optionalValue(at: "items") else {
      errors.required(path.child("items"), "must have a schema if x-kubernetes-list-type is map")
      return
    }
    let type = element.string(at: "type")
    guard type == "object" else {
      errors.invalid(
        path.child("items").child("type"), .string(type),
        "must be object if parent array's x-kubernetes-list-type is map")
      return
    }
    var seen: Set<ExactText> = []
    for key in keys {
      if let field = element.object(at: "properties")[key] {
        if ["array", "object"].contains(field.string(at: "type")) {
          errors.invalid(
            path.child("items").child("properties").key(key).child("type"), .string(type),
            "must be a scalar type if parent array's x-kubernetes-list-type is map")
        }
      } else {
        errors.invalid(
          keysPath, schema.value(at: "x-kubernetes-list-map-keys"),
          "entries must all be names of item properties")
      }
      if !seen.insert(ExactText(key)).inserted {
        errors.invalid(
          keysPath, schema.value(at: "x-kubernetes-list-map-keys"), "must not contain duplicate entries")
      }
    }
  }

  /// Elements that are told apart must be there, with the keys that they are told apart by.
  private mutating func checkElements(_ schema: JSONValue, _ path: FieldPath) {
    let form = schema.string(at: "x-kubernetes-list-type")
    guard form == "set" || form == "map", let element = schema.optionalValue(at: "items") else { return }
    let path = path.child("items")
    if element.bool(at: "nullable") {
      errors.forbidden(path.child("nullable"), "cannot be nullable when x-kubernetes-list-type is \(form)")
    }
    guard form == "map" else { return }
    let required = element.strings(at: "required")
    for key in schema.strings(at: "x-kubernetes-list-map-keys") {
      guard let field = element.object(at: "properties")[key] else { continue }
      let path = path.child("properties").key(key)
      if !required.contains(key), !field.hasValue(at: "default") {
        errors.required(
          path.child("default"),
          "this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property"
        )
      }
      if field.bool(at: "nullable") {
        errors.forbidden(
          path.child("nullable"), "this property is in x-kubernetes-list-map-keys, so it cannot be nullable")
      }
    }
  }
}
