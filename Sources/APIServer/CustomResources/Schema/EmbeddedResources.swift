internal import KubeObject
internal import ValidationCore

/// Whole objects within custom ones (`x-kubernetes-embedded-resource`): their type and metadata are as those
/// of any object are.
struct EmbeddedResources {
  private var path = PartPath()

  /// Reads their metadata by its type; the paths of what the type doesn't know. Throws for what is of another
  /// form, unless it is from the store (`mends`): then that falls away.
  static func read(
    _ object: inout JSONValue, by node: SchemaNode, dropsInvalidFields: Bool = false
  ) throws(FieldError) -> [String] {
    guard node.hasEmbedded else { return [] }
    var walk = EmbeddedResources()
    var unknown: [String] = []
    try walk.read(&object, node, dropsInvalidFields, &unknown)
    return unknown.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  private mutating func read(
    _ value: inout JSONValue, _ node: SchemaNode, _ dropsInvalidFields: Bool, _ unknown: inout [String]
  ) throws(FieldError) {
    switch value {
    case .object(var fields):
      if node.isEmbedded { try readOwn(&fields, dropsInvalidFields, &unknown) }
      for name in fields.keys {
        let own = node.properties[ExactText(name)]
        guard let inner = own ?? node.additional, inner.hasEmbedded, var child = fields[name] else {
          continue
        }
        if own != nil { path.enter(field: name) } else { path.enter(key: name) }
        fields[name] = .null
        try read(&child, inner, dropsInvalidFields, &unknown)
        fields[name] = child
        path.leave()
      }
      value = .object(fields)
    case .array(var items):
      guard let inner = node.items, inner.hasEmbedded else { return }
      for index in items.indices {
        path.enter(index: index)
        try read(&items[index], inner, dropsInvalidFields, &unknown)
        path.leave()
      }
      value = .array(items)
    default: return
    }
  }

  private mutating func readOwn(
    _ fields: inout JSONObject, _ dropsInvalidFields: Bool, _ unknown: inout [String]
  ) throws(FieldError) {
    for name in ["apiVersion", "kind"] {
      guard let value = fields[name], value.string == nil else { continue }
      if dropsInvalidFields {
        fields[name] = nil
      } else {
        throw .invalid(field(name), value, "must be a string")
      }
    }
    guard var metadata = fields["metadata"] else { return }
    if dropsInvalidFields {
      CustomMetadata.dropInvalidFields(&metadata)
    } else {
      do throws(CustomMetadata.Fault) {
        let found = try CustomMetadata.read(&metadata)
        unknown += found.map { field("metadata").description + "." + $0 }
      } catch {
        throw .invalid(field("metadata"), fields["metadata"] ?? .null, error.message)
      }
    }
    fields["metadata"] = metadata
  }

  private func field(_ name: String) -> FieldPath {
    var path = path
    path.enter(field: name)
    return path.field
  }

  static func errors(in value: JSONValue, by node: SchemaNode) -> [FieldError] {
    guard node.hasEmbedded else { return [] }
    var walk = EmbeddedResources()
    var errors = FieldErrors()
    walk.check(value, node, &errors)
    return errors.errors
  }

  private mutating func check(_ value: JSONValue, _ node: SchemaNode, _ errors: inout FieldErrors) {
    switch value {
    case .object(let fields):
      if node.isEmbedded { checkOwn(fields, &errors) }
      for (name, child) in fields {
        let own = node.properties[ExactText(name)]
        guard let inner = own ?? node.additional, inner.hasEmbedded else { continue }
        if own != nil { path.enter(field: name) } else { path.enter(key: name) }
        check(child, inner, &errors)
        path.leave()
      }
    case .array(let items):
      guard let inner = node.items, inner.hasEmbedded else { return }
      for (index, item) in items.enumerated() {
        path.enter(index: index)
        check(item, inner, &errors)
        path.leave()
      }
    default: return
    }
  }

  private func checkOwn(_ fields: JSONObject, _ errors: inout FieldErrors) {
    for name in ["apiVersion", "kind"] where fields[name] == nil { errors.required(field(name), "") }
    if let version = fields["apiVersion"]?.string {
      if version.isEmpty {
        errors.invalid(field("apiVersion"), "", "must not be empty")
      } else if version.utf8.count(where: { $0 == UInt8(ascii: "/") }) > 1 {
        errors.invalid(field("apiVersion"), .string(version), "unexpected GroupVersion string: \(version)")
      }
    }
    if let kind = fields["kind"]?.string {
      let problems = NameRules.dns1035Label(kind.lowercased())
      if kind.isEmpty {
        errors.invalid(field("kind"), "", "must not be empty")
      } else if !problems.isEmpty {
        errors.invalid(
          field("kind"), .string(kind),
          "may have mixed case, but should otherwise match: " + problems.joined(separator: ","))
      }
    }
    guard var metadata = fields["metadata"] else { return }
    // A name may still be missing: who makes an object of it gives it one.
    if (metadata["name"]?.string ?? "").isEmpty { metadata["name"] = "name" }
    let isNamespaced = !(metadata["namespace"]?.string ?? "").isEmpty
    MetadataValidation.check(
      metadata, .pathSegment, isNamespaced: isNamespaced, at: field("metadata"), &errors)
  }
}
