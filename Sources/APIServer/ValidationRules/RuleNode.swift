internal import CEL
internal import KubeObject

/// A structural schema with its CEL type and its compiled rules.
final class RuleNode: Sendable {
  /// Nil if rules can't see the value, because its schema has no type.
  let type: DeclaredType?
  /// The schema's `type`.
  let typeName: String
  let rules: [CompiledRule]
  let properties: [ExactText: RuleNode]
  /// The properties that have rules at any depth, sorted by name.
  let propertiesWithRules: [SchemaTypes.Property]
  let additional: RuleNode?
  let items: RuleNode?
  /// The keys of a list of type map; otherwise empty.
  let mapKeys: [String]
  /// Whether it has rules at any depth.
  let hasRules: Bool

  /// - name: of its type. Those of the objects in it are made of this and their paths.
  convenience init(root schema: JSONValue, name: String = "selfType") {
    var longNames = 0
    self.init(schema, name: name, isRoot: true, &longNames)
  }

  private init(_ schema: JSONValue, name: String, isRoot: Bool, _ longNames: inout Int) {
    func node(_ schema: JSONValue?, _ step: String) -> RuleNode? {
      guard let schema, schema.object != nil else { return nil }
      var inner = "\(name).\(step)"
      // A long path would be copied into the name of everything below it.
      if inner.utf8.count > 256 {
        longNames += 1
        inner = "nestedType\(longNames)"
      }
      return RuleNode(schema, name: inner, isRoot: false, &longNames)
    }
    var named: [SchemaTypes.Property] = []
    for (key, inner) in schema["properties"]?.object ?? JSONObject() {
      if let node = node(inner, FieldNames.names(of: key).first ?? key) { named.append((key, node)) }
    }
    properties = Dictionary(named.map { (ExactText($0.name), $0.node) }) { first, _ in first }
    propertiesWithRules = named.filter(\.node.hasRules).sorted { ExactText($0.name) < ExactText($1.name) }
    additional = node(schema["additionalProperties"], "@elem")
    items = node(schema["items"], "@idx")
    let listType = schema["x-kubernetes-list-type"]?.string
    let keys = listType == "map" ? schema["x-kubernetes-list-map-keys"]?.array : nil
    mapKeys = keys?.compactMap(\.string) ?? []
    typeName = schema["type"]?.string ?? ""
    let declared: DeclaredType?
    if typeName == "array" {
      let kind: DeclaredType.ListKind = listType == "set" ? .set : keys == nil ? .atomic : .map(keys: mapKeys)
      declared = items?.type.map { SchemaTypes.list(schema, of: $0, kind: kind) }
    } else if typeName == "object", let additional {
      declared = additional.type.map { SchemaTypes.map(schema, of: $0) }
    } else if typeName == "object" {
      let isResource = isRoot || schema["x-kubernetes-embedded-resource"]?.bool == true
      declared = SchemaTypes.object(schema, named, name: name, isResource: isResource)
    } else {
      declared = SchemaTypes.scalar(schema)
    }
    type = declared
    rules = (schema["x-kubernetes-validations"]?.array ?? []).map { CompiledRule(Rule($0), declared, schema) }
    hasRules =
      !rules.isEmpty || !propertiesWithRules.isEmpty || additional?.hasRules == true
      || items?.hasRules == true
  }
}
