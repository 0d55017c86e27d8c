internal import KubeObject
internal import Strategies

/// Whole objects within custom ones (`x-kubernetes-embedded-resource`): their type and metadata are as those
/// of any object are.
struct EmbeddedResources {
  private var path = PartPath()

  /// Reads their metadata by its type; the paths of what the type doesn't know. Throws for what is of another
  /// form, unless it is from the store (`mends`): then that falls away.
  static func read(
    _ object: inout JSONValue, by node: SchemaNode, mends: Bool = false
  ) throws(FieldError) -> [String] {
    guard node.hasEmbedded else { return [] }
    var walk = EmbeddedResources()
    var unknown: [String] = []
    try walk.read(&object, node, mends, &unknown)
    return unknown.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  private mutating func read(
    _ value: inout JSONValue, _ node: SchemaNode, _ mends: Bool, _ unknown: inout [String]
  ) throws(FieldError) {
    switch value {
    case .object(var members):
      if node.isEmbedded { try readOwn(&members, mends, &unknown) }
      for name in members.keys {
        let own = node.properties[ExactText(name)]
        guard let inner = own ?? node.additional, inner.hasEmbedded, var member = members[name] else {
          continue
        }
        if own != nil { path.enter(member: name) } else { path.enter(key: name) }
        members[name] = .null
        try read(&member, inner, mends, &unknown)
        members[name] = member
        path.leave()
      }
      value = .object(members)
    case .array(var items):
      guard let inner = node.items, inner.hasEmbedded else { return }
      for index in items.indices {
        path.enter(index: index)
        try read(&items[index], inner, mends, &unknown)
        path.leave()
      }
      value = .array(items)
    default: return
    }
  }

  private mutating func readOwn(
    _ members: inout JSONObject, _ mends: Bool, _ unknown: inout [String]
  ) throws(FieldError) {
    for name in ["apiVersion", "kind"] {
      guard let value = members[name], value.string == nil else { continue }
      if mends { members[name] = nil } else { throw .invalid(field(name), value, "must be a string") }
    }
    guard var metadata = members["metadata"] else { return }
    if mends {
      CustomMetadata.mend(&metadata)
    } else {
      do throws(CustomMetadata.Fault) {
        let found = try CustomMetadata.read(&metadata)
        unknown += found.map { field("metadata").description + "." + $0 }
      } catch {
        throw .invalid(field("metadata"), members["metadata"] ?? .null, error.message)
      }
    }
    members["metadata"] = metadata
  }

  private func field(_ name: String) -> FieldPath {
    var path = path
    path.enter(member: name)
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
    case .object(let members):
      if node.isEmbedded { checkOwn(members, &errors) }
      for (name, member) in members {
        let own = node.properties[ExactText(name)]
        guard let inner = own ?? node.additional, inner.hasEmbedded else { continue }
        if own != nil { path.enter(member: name) } else { path.enter(key: name) }
        check(member, inner, &errors)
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

  private func checkOwn(_ members: JSONObject, _ errors: inout FieldErrors) {
    for name in ["apiVersion", "kind"] where members[name] == nil { errors.required(field(name), "") }
    if let version = members["apiVersion"]?.string {
      if version.isEmpty {
        errors.invalid(field("apiVersion"), "", "must not be empty")
      } else if version.utf8.count(where: { $0 == UInt8(ascii: "/") }) > 1 {
        errors.invalid(field("apiVersion"), .string(version), "unexpected GroupVersion string: \(version)")
      }
    }
    if let kind = members["kind"]?.string {
      let problems = NameRules.dns1035Label(kind.lowercased())
      if kind.isEmpty {
        errors.invalid(field("kind"), "", "must not be empty")
      } else if !problems.isEmpty {
        errors.invalid(
          field("kind"), .string(kind),
          "may have mixed case, but should otherwise match: " + problems.joined(separator: ","))
      }
    }
    guard var metadata = members["metadata"] else { return }
    // A name may still be missing: who makes an object of it gives it one.
    if (metadata["name"]?.string ?? "").isEmpty { metadata["name"] = "name" }
    let isNamespaced = !(metadata["namespace"]?.string ?? "").isEmpty
    MetadataValidation.check(
      metadata, .pathSegment, isNamespaced: isNamespaced, at: field("metadata"), &errors)
  }
}
