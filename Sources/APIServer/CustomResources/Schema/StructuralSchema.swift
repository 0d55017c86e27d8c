package import KubeObject
package import KubePatch
internal import KubeSchema

/// A structural schema (KEP-1693): what custom objects of a version have.
package struct StructuralSchema: Sendable {
  let root: SchemaNode
  /// Only publishing asks for the text of a schema, so it lies here in the form that takes the least.
  private let text: [UInt8]

  package init(_ source: JSONValue) {
    var patterns = RegexCache()
    self.init(source, &patterns)
  }

  init(_ source: JSONValue, _ patterns: inout RegexCache) {
    root = SchemaNode(source, &patterns)
    text = source.encoded()
  }

  /// As the definition has it.
  package var source: JSONValue { (try? JSONValue.parse(text, limits: .stored)) ?? [:] }

  /// How two writers' changes go together.
  package var merging: any MergeSchema { StructuralMergeSchema(root, isWhole: true) }
}

private struct StructuralMergeSchema: MergeSchema {
  private let node: SchemaNode
  /// Whether it has an object's own members.
  private let isWhole: Bool

  init(_ node: SchemaNode, isWhole: Bool = false) {
    self.node = node
    self.isWhole = isWhole || node.isEmbedded
  }

  private static let metadata: any MergeSchema = {
    let name = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"
    return Schema.shared.type(named: name).map { TypedSchema($0) } ?? FreeSchema()
  }()

  var form: MergeForm {
    switch node.list {
    case .set: return .set
    case .map(let keys):
      return .list(
        keys: keys.map {
          MergeKey(name: $0, defaultValue: node.items?.properties[ExactText($0)]?.defaultValue)
        })
    default: break
    }
    if node.isAtomicMap { return .leaf }
    return isWhole || node.keepsUnknown || node.kinds.contains(.object) ? .object : .leaf
  }

  func field(_ name: String) -> (any MergeSchema)? {
    if isWhole, name == "metadata" { return Self.metadata }
    if let inner = node.field(name) { return StructuralMergeSchema(inner) }
    return node.keepsUnknown || isOwn(name) ? FreeSchema() : nil
  }

  var element: any MergeSchema { node.items.map { StructuralMergeSchema($0) } ?? FreeSchema() }

  func names(_ field: String) -> Bool { isOwn(field) || node.properties[ExactText(field)] != nil }

  private func isOwn(_ field: String) -> Bool { isWhole && SchemaNode.embeddedFields.contains(field) }
}
