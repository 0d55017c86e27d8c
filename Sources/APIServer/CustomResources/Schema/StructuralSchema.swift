package import KubeObject
package import KubePatch
internal import KubeSchema
internal import Synchronization
internal import ValidationRules

/// A structural schema (KEP-1693): what custom objects of a version have.
package struct StructuralSchema: Sendable {
  let root: SchemaNode
  /// Only publishing asks for the text of a schema, so it lies here in the form that takes the least.
  private let text: [UInt8]
  private let compiled = CompiledRules()

  private final class CompiledRules: Sendable {
    let rules = AtomicLazyReference<SchemaRules>()
  }

  package init(_ source: JSONValue) {
    var patterns = RegexCache()
    self.init(source, &patterns)
  }

  init(_ source: JSONValue, _ patterns: inout RegexCache) {
    root = SchemaNode(source, &patterns)
    text = source.encoded()
  }

  /// Whether validating even a small object can take long.
  package var isCostly: Bool { root.isCostly }

  /// As the definition has it.
  package var source: JSONValue { (try? JSONValue.parse(text, limits: .stored)) ?? [:] }

  /// They are compiled at the first write, so that a server starts quickly however many CRDs there are.
  var rules: SchemaRules { compiled.rules.load() ?? compiled.rules.storeIfNil(SchemaRules(source)) }

  /// How two writers' changes go together.
  /// - keepsUnknown: the CRD's `spec.preserveUnknownFields`.
  package func merging(keepsUnknown: Bool = false) -> any MergeSchema {
    StructuralMergeSchema(root, isWhole: true, keepsUnknown: keepsUnknown)
  }
}

private struct StructuralMergeSchema: MergeSchema {
  private let node: SchemaNode
  /// Whether it has an object's own members.
  private let isWhole: Bool
  /// Whether this schema or one around it preserves unknown fields. Unlike pruning, apply inherits this.
  private let keepsUnknown: Bool

  init(_ node: SchemaNode, isWhole: Bool = false, keepsUnknown: Bool) {
    self.keepsUnknown = keepsUnknown || node.keepsUnknown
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
    return isWhole || node.kinds.isEmpty || node.kinds.contains(.object) ? .object : .leaf
  }

  var valueKind: ValueKind {
    switch node.kinds {
    case _ where isWhole, .object: .object
    case .array: .list
    case .string: .string
    case .boolean: .boolean
    case .integer, .number: .number
    default: .any
    }
  }

  func field(_ name: String) -> (any MergeSchema)? {
    if isWhole, name == "metadata" { return Self.metadata }
    if let inner = node.field(name) { return StructuralMergeSchema(inner, keepsUnknown: keepsUnknown) }
    // An object without properties takes any field, which is pruned afterwards.
    let isOpen = keepsUnknown || (node.properties.isEmpty && !isWhole)
    return isOpen || isOwn(name) ? FreeSchema() : nil
  }

  var element: any MergeSchema {
    node.items.map { StructuralMergeSchema($0, keepsUnknown: keepsUnknown) } ?? FreeSchema()
  }

  func names(_ field: String) -> Bool { isOwn(field) || node.properties[ExactText(field)] != nil }

  private func isOwn(_ field: String) -> Bool { isWhole && SchemaNode.embeddedFields.contains(field) }
}
