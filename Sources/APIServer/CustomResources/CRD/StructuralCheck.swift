internal import KubeObject
internal import ValidationCore

/// Whether a schema is structural (KEP-1693): every member's type is said outside the logical junctors, so
/// that what is unknown can be pruned and what is missing defaulted.
struct StructuralCheck {
  private enum Level { case root, item, field }

  private var errors = FieldErrors()

  /// In the order of their messages, as upstream sorts them.
  static func errors(in schema: JSONValue, _ path: FieldPath) -> [FieldError] {
    var check = StructuralCheck()
    check.checkOuter(schema, path, .root)
    return check.errors.errors.map { ($0.message, $0) }
      .sorted { $0.0.utf8.lexicographicallyPrecedes($1.0.utf8) }.map(\.1)
  }

  private mutating func checkOuter(_ schema: JSONValue, _ path: FieldPath, _ level: Level) {
    if let items = schema.optionalValue(at: "items") {
      checkOuter(items, path.child("items"), .item)
    } else if schema.string(at: "type") == "array" {
      errors.required(path.child("items"), "must be specified")
    }
    for (name, property) in schema.object(at: "properties") {
      checkOuter(property, path.child("properties").key(name), .field)
    }
    if let additional = schema.optionalValue(at: "additionalProperties") {
      let path = path.child("additionalProperties")
      if level == .root { errors.forbidden(path, "must not be used at the root") }
      if additional.object != nil { checkOuter(additional, path, .field) }
    }
    checkExtensions(schema, path)
    checkJunctors(schema, path, isIntOrString: Self.saysIntOrString(schema.array(at: "anyOf")))
    checkType(schema, path, level)
    checkOwnFields(schema, path, level)
    checkComplete(schema, schema, path, path)
  }

  private mutating func checkExtensions(_ schema: JSONValue, _ path: FieldPath) {
    guard schema.bool(at: "x-kubernetes-int-or-string") else { return }
    for name in ["x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"]
    where schema.bool(at: name) {
      errors.invalid(path.child(name), true, "must be false if x-kubernetes-int-or-string is true")
    }
  }

  private mutating func checkType(_ schema: JSONValue, _ path: FieldPath, _ level: Level) {
    let type = schema.string(at: "type")
    let path = path.child("type")
    let isEmbedded = schema.bool(at: "x-kubernetes-embedded-resource")
    if isEmbedded, type != "object" {
      let why = "must be object if x-kubernetes-embedded-resource is true"
      if type.isEmpty { errors.required(path, why) } else { errors.invalid(path, .string(type), why) }
    } else if type.isEmpty, !schema.bool(at: "x-kubernetes-int-or-string"),
      !schema.bool(at: "x-kubernetes-preserve-unknown-fields")
    {
      switch level {
      case .root: errors.required(path, "must not be empty at the root")
      case .item: errors.required(path, "must not be empty for specified array items")
      case .field: errors.required(path, "must not be empty for specified object fields")
      }
    }
    if level == .root, !type.isEmpty, type != "object" {
      errors.invalid(path, .string(type), "must be object at the root")
    }
  }

  /// What an object has of itself may hardly be said more of.
  private mutating func checkOwnFields(_ schema: JSONValue, _ path: FieldPath, _ level: Level) {
    let isEmbedded = schema.bool(at: "x-kubernetes-embedded-resource")
    let fields = schema.object(at: "properties")
    if isEmbedded, schema.hasValue(at: "additionalProperties") {
      errors.forbidden(
        path.child("additionalProperties"), "must not be used if x-kubernetes-embedded-resource is set")
    }
    if isEmbedded, fields.isEmpty, !schema.bool(at: "x-kubernetes-preserve-unknown-fields") {
      errors.required(
        path.child("properties"),
        "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields"
      )
    }
    guard isEmbedded || level == .root else { return }
    for (name, type) in [("kind", "string"), ("apiVersion", "string"), ("metadata", "object")] {
      guard let property = fields[name], property.string(at: "type") != type else { continue }
      errors.invalid(
        path.child("properties").key(name).child("type"), .string(property.string(at: "type")),
        "must be \(type)")
    }
    guard level == .root, let metadata = fields["metadata"]?.object else { return }
    let isPlain = metadata.allSatisfy { name, value in
      switch name {
      case "type", "default": true
      case "properties": value.object?.keys.allSatisfy { $0 == "name" || $0 == "generateName" } ?? true
      default: value.isNull
      }
    }
    if !isPlain {
      errors.forbidden(
        path.child("properties").key("metadata"),
        "must not specify anything other than name and generateName, but metadata is implicitly specified")
    }
  }

  private static func saysIntOrString(_ choices: [JSONValue]) -> Bool {
    choices == [["type": "integer"], ["type": "string"]]
  }

  /// - isIntOrString: whether its `anyOf` is the one that says the types of such a value, and is let be.
  private mutating func checkJunctors(_ schema: JSONValue, _ path: FieldPath, isIntOrString: Bool) {
    if !isIntOrString {
      for (index, inner) in schema.array(at: "anyOf").enumerated() {
        checkInner(inner, path.child("anyOf").index(index))
      }
    }
    for (index, inner) in schema.array(at: "allOf").enumerated() {
      checkInner(
        inner, path.child("allOf").index(index),
        isIntOrString: index == 0 && Self.saysIntOrString(inner.array(at: "anyOf")))
    }
    for (index, inner) in schema.array(at: "oneOf").enumerated() {
      checkInner(inner, path.child("oneOf").index(index))
    }
    if let inner = schema.optionalValue(at: "not") { checkInner(inner, path.child("not")) }
  }

  private static let forbidden = [
    ("type", "must be empty to be structural"),
    ("additionalProperties", "must be undefined to be structural"),
    ("default", "must be undefined to be structural"), ("title", "must be empty to be structural"),
    ("description", "must be empty to be structural"), ("nullable", "must be false to be structural"),
    ("x-kubernetes-preserve-unknown-fields", "must be false to be structural"),
    ("x-kubernetes-embedded-resource", "must be false to be structural"),
    ("x-kubernetes-int-or-string", "must be false to be structural"),
    ("x-kubernetes-list-map-keys", "must be empty to be structural"),
    ("x-kubernetes-list-type", "must be undefined to be structural"),
    ("x-kubernetes-map-type", "must be undefined to be structural"),
    ("x-kubernetes-validations", "must be empty to be structural"),
  ]

  /// Within a junctor values are checked, and no structure is said.
  private mutating func checkInner(_ schema: JSONValue, _ path: FieldPath, isIntOrString: Bool = false) {
    checkJunctors(schema, path, isIntOrString: isIntOrString)
    if let items = schema.optionalValue(at: "items") { checkInner(items, path.child("items")) }
    for (name, property) in schema.object(at: "properties") {
      checkInner(property, path.child("properties").key(name))
    }
    for (name, why) in Self.forbidden
    where !schema.isEmpty(at: name) && schema.optionalBool(at: name) != false {
      errors.forbidden(path.child(name), why)
    }
    if schema.hasValue(at: "properties", "metadata") {
      errors.forbidden(
        path.child("properties").key("metadata"), "must not be specified in a nested context")
    }
  }

  /// What junctors name must be specified outside of them.
  private mutating func checkComplete(
    _ schema: JSONValue, _ outer: JSONValue, _ outerPath: FieldPath, _ path: FieldPath
  ) {
    if let inner = schema.optionalValue(at: "not") { checkNamed(inner, outer, outerPath, path.child("not")) }
    for name in ["allOf", "anyOf", "oneOf"] {
      for (index, inner) in schema.array(at: name).enumerated() {
        checkNamed(inner, outer, outerPath, path.child(name).index(index))
      }
    }
  }

  private mutating func checkNamed(
    _ schema: JSONValue, _ outer: JSONValue, _ outerPath: FieldPath, _ path: FieldPath
  ) {
    checkComplete(schema, outer, outerPath, path)
    if let items = schema.optionalValue(at: "items") {
      let inner = path.child("items")
      if let there = outer.optionalValue(at: "items") {
        checkNamed(items, there, outerPath.child("items"), inner)
      } else {
        errors.required(outerPath.child("items"), "because it is defined in \(inner)")
      }
    }
    for (name, property) in schema.object(at: "properties") {
      let place = outerPath.child("properties").key(name)
      let inner = path.child("properties").key(name)
      if let there = outer.object(at: "properties")[name] {
        checkNamed(property, there, place, inner)
      } else {
        errors.required(place, "because it is defined in \(inner)")
      }
    }
  }
}
