package import KubeObject
package import KubePatch
package import KubeSchema

/// A version of a custom resource, as its definition describes it. Made once for each state of a definition,
/// and shared by all requests.
package final class CustomVersion: Sendable {
  /// How objects lie in the store, whichever version they came in.
  struct Storage: Sendable {
    /// The version that they are written in.
    let version: String
    /// The names of all versions, in the CRD's order.
    let names: [String]
    /// Of each version: what was written before may be in any.
    let schemas: [String: StructuralSchema]
    /// Nil if versions differ by their name alone.
    let webhook: ConversionWebhook?
    /// Whether the definition is one of the old ones that keep all they don't know.
    let keepsUnknown: Bool
    let specHash: Int
  }

  package let kind: GroupVersionKind
  package let listKind: String
  package let schema: StructuralSchema
  package let isNamespaced: Bool
  package let isServed: Bool
  package let hasStatus: Bool
  package let scale: CustomScale?
  /// What clients are told that still use the version; nil unless it is deprecated.
  package let deprecationWarning: String?
  package let selectableFields: [SelectableField]
  let columnQueries: [CustomColumn]
  let storage: Storage
  /// Whether the definition is being deleted, with all its objects; none can be created then.
  package let isTerminating: Bool

  /// Changes with the definition's spec, and so with how stored bytes are read. Only for this process.
  package var specHash: Int { storage.specHash }

  /// - version: an element of `spec.versions` of a v1 definition.
  init(
    _ version: JSONValue, kind: GroupVersionKind, listKind: String, isNamespaced: Bool, storage: Storage,
    deprecationWarning: String?, isTerminating: Bool
  ) {
    self.kind = kind
    self.listKind = listKind
    self.isNamespaced = isNamespaced
    self.storage = storage
    self.deprecationWarning = deprecationWarning
    self.isTerminating = isTerminating
    schema = storage.schemas[kind.version] ?? StructuralSchema([:])
    isServed = version["served"]?.bool ?? false
    hasStatus = version.at("subresources", "status").map { !$0.isNull } ?? false
    scale = version.at("subresources", "scale").flatMap {
      CustomScale(
        replicas: $0["specReplicasPath"]?.string ?? "",
        statusReplicas: $0["statusReplicasPath"]?.string ?? "",
        selector: $0["labelSelectorPath"]?.string)
    }
    columnQueries = CustomColumn.all(version["additionalPrinterColumns"]?.array ?? [])
    selectableFields = (version["selectableFields"]?.array ?? []).map {
      SelectableField($0["jsonPath"]?.string ?? "")
    }
  }

  /// A version by itself, as tests have it: namespaced, stored as it is.
  package init(kind: GroupVersionKind, schema: StructuralSchema, hasStatus: Bool, scale: CustomScale?) {
    self.kind = kind
    self.schema = schema
    self.hasStatus = hasStatus
    self.scale = scale
    listKind = kind.kind + "List"
    isNamespaced = true
    isServed = true
    deprecationWarning = nil
    selectableFields = []
    columnQueries = CustomColumn.all([])
    storage = Storage(
      version: kind.version, names: [kind.version], schemas: [kind.version: schema],
      webhook: nil, keepsUnknown: false,
      specHash: 0)
    isTerminating = false
  }

  /// Reads an object that a client sent: what the schema and the type of metadata don't know falls away, and
  /// is told of as strict decoding does, `unknown field "spec.foo"`. Throws 400 for metadata of another form.
  /// - keepsNulls: leaves nulls that the schema does not allow, for validation to refuse.
  package func prune(_ object: inout JSONValue, keepsNulls: Bool = false) throws(APIStatus) -> [String] {
    if let number = CustomNumbers.normalizeAll(&object) {
      throw refusal("json: cannot unmarshal number \(number.text) into Go value of type float64")
    }
    var unknown: [String] = []
    if var metadata = object["metadata"] {
      do throws(CustomMetadata.Fault) {
        unknown = try CustomMetadata.read(&metadata).map { "metadata." + $0 }
      } catch {
        throw refusal(error.message)
      }
      object["metadata"] = metadata
    }
    if !storage.keepsUnknown {
      unknown += SchemaPruning.prune(&object, by: schema.root, keepsNulls: keepsNulls)
    }
    do throws(FieldError) {
      unknown += try EmbeddedResources.read(&object, by: schema.root)
    } catch {
      throw refusal(error.message)
    }
    return unknown.map { "unknown field \"\($0)\"" }
  }

  private func refusal(_ why: String) -> APIStatus {
    .badRequest("\(kind.kind) in version \"\(kind.version)\" cannot be handled as a \(kind.kind): \(why)")
  }

  package var mergeSchema: any MergeSchema { schema.merging(keepsUnknown: storage.keepsUnknown) }

  package func applyDefaults(_ object: inout JSONValue) { SchemaDefaulting.fill(&object, by: schema.root) }

  /// Whether `restore` may fill a field in: some version has a default for it, or for what holds it.
  package func mayDefault(_ path: [String]) -> Bool {
    storage.schemas.values.contains { schema in
      var node = schema.root
      for step in path {
        guard let inner = node.properties[ExactText(step)] ?? node.additional else { return false }
        if inner.defaultValue != nil { return true }
        node = inner
      }
      return false
    }
  }

  /// Prunes and defaults an object from the store by the current schema of the version that it was stored in.
  package func restore(_ object: inout JSONValue) {
    if var metadata = object["metadata"] {
      CustomMetadata.dropInvalidFields(&metadata)
      if metadata["generation"] == nil { metadata["generation"] = 1 }
      object["metadata"] = metadata
    }
    let own = storage.schemas[Self.version(of: object)]
    // The CRD may have lost that version. Pruning by another would drop the fields that the webhook converts.
    if own == nil, storage.webhook != nil { return }
    let schema = own ?? schema
    dropUnknownFields(&object, by: schema)
    SchemaDefaulting.fill(&object, by: schema.root)
  }

  func dropUnknownFields(_ object: inout JSONValue, by schema: StructuralSchema) {
    if !storage.keepsUnknown { _ = SchemaPruning.prune(&object, by: schema.root) }
    _ = try? EmbeddedResources.read(&object, by: schema.root, dropsInvalidFields: true)
  }
}

extension CustomVersion {
  /// The columns of its Table.
  package var columns: [ColumnInfo] { [CustomColumn.name] + columnQueries.map(\.info) }

  /// A row's cells, one for each column.
  package func cells(of object: JSONValue, now: Timestamp) -> [JSONValue] {
    [.string(object.name)] + columnQueries.map { $0.cell(of: object, now: now) }
  }

  /// The value that field selectors compare; nil for a field that they may not name.
  package func selectable(_ path: String, of object: JSONValue) -> String? {
    switch path {
    case "metadata.name": object.name
    case "metadata.namespace" where isNamespaced: object.namespace
    default: selectableFields.first { exactly($0.path, path) }?.value(in: object)
    }
  }
}
