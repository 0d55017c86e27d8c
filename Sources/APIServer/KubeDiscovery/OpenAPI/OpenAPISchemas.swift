internal import CustomResources
internal import KubeObject
internal import KubeSchema

/// The schemas that a document refers to. They are found while its paths are written, and made one after the
/// other when all paths are there, so that never more than one of them is in memory.
struct OpenAPISchemas {
  private enum Source {
    case type(TypeID)
    case plain(JSONValue)
    case metrics(GroupVersionKind)
    case custom(CustomVersion)
    case customList(CustomVersion)
  }

  static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."
  private static let definitions = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1."

  let edition: OpenAPIEdition
  private let schema = Schema.shared
  private var waiting: [(name: String, source: Source)] = []
  private var known: Set<String> = []

  init(_ edition: OpenAPIEdition) { self.edition = edition }

  private mutating func reference(_ name: String, _ source: @autoclosure () -> Source) -> JSONValue {
    if known.insert(name).inserted { waiting.append((name, source())) }
    return ["$ref": .string(edition.references + name)]
  }

  mutating func reference(_ type: TypeID) -> JSONValue { reference(schema[type].name, .type(type)) }

  /// Of a type of apimachinery that all groups share.
  mutating func reference(meta name: String) -> JSONValue {
    schema.type(named: Self.meta + name).map { reference($0) }
      ?? reference(Self.meta + name, .plain(["type": "object"]))
  }

  mutating func reference(_ version: CustomVersion) -> JSONValue {
    reference(version.openAPIName, .custom(version))
  }

  mutating func reference(listOf version: CustomVersion) -> JSONValue {
    reference(version.openAPIListName, .customList(version))
  }

  /// Of a built-in kind.
  mutating func reference(_ kind: GroupVersionKind) -> JSONValue {
    if kind.group == "metrics.k8s.io" {
      return reference("io.k8s.metrics.pkg.apis.metrics.\(kind.version).\(kind.kind)", .metrics(kind))
    }
    return schema.type(of: kind).map { reference($0) } ?? ["type": "object"]
  }

  /// The next schema that is referred to and was not made yet.
  mutating func next() -> (name: String, schema: JSONValue)? {
    guard let (name, source) = waiting.popLast() else { return nil }
    switch source {
    case .plain(let schema): return (name, schema)
    case .type(let type): return (name, object(type))
    case .metrics(let kind): return (name, metricsSchema(of: kind))
    case .custom(let version):
      _ = reference(meta: "ObjectMeta")
      return (name, version.openAPISchema(edition.published))
    case .customList(let version):
      _ = reference(meta: "ListMeta")
      _ = reference(version)
      return (name, version.openAPIListSchema(edition.published))
    }
  }
}

extension OpenAPISchemas {
  private mutating func object(_ type: TypeID) -> JSONValue {
    let info = schema[type]
    var properties = JSONObject(minimumCapacity: info.fields.count)
    var required: [JSONValue] = []
    let descriptions = Descriptions.texts(of: info)
    for (field, description) in zip(info.fields, descriptions.fields) {
      var property = property(field, description)
      if let values = FieldValues.all["\(info.name).\(field.name)"] { property["enum"] = values }
      properties[field.name] = property
      if field.isRequired { required.append(.string(field.name)) }
    }
    var result: JSONObject = ["type": "object"]
    if !properties.isEmpty { result["properties"] = .object(properties) }
    if !required.isEmpty { result["required"] = .array(required) }
    if !info.kinds.isEmpty {
      result["x-kubernetes-group-version-kind"] = .array(info.kinds.map(OpenAPIOperation.kind))
    }
    if TypeExtensions.atomic.contains(info.name) { result["x-kubernetes-map-type"] = "atomic" }
    if let unions = TypeExtensions.unions[info.name] { result["x-kubernetes-unions"] = [unions] }
    return described(.object(result), descriptions.type)
  }

  /// OpenAPI 3.0 ignores whatever stands beside a reference, so there the reference is wrapped.
  private func extensible(_ schema: JSONValue) -> JSONValue {
    edition == .v3 && schema["$ref"] != nil ? ["allOf": [schema]] : schema
  }

  func described(_ schema: JSONValue, _ description: String?) -> JSONValue {
    guard let description else { return schema }
    var result = extensible(schema)
    result["description"] = .string(description)
    return result
  }

  private mutating func property(_ field: FieldInfo, _ description: String?) -> JSONValue {
    let plain = value(field.type)
    var result = described(plain, description)
    // Clients of OpenAPI 2 mishandle defaults.
    if edition == .v3, let text = field.defaultValue, field.type != .quantity {
      result = extensible(result)
      result["default"] = Self.parsed(text)
    }
    switch field.list {
    case .atomic: result["x-kubernetes-list-type"] = "atomic"
    case .set: result["x-kubernetes-list-type"] = "set"
    case .map(let keys):
      result["x-kubernetes-list-type"] = "map"
      result["x-kubernetes-list-map-keys"] = .array(keys.map { .string($0) })
    case nil: break
    }
    addMapType(of: field, to: &result)
    if let strategy = Self.patchStrategy(field) { result["x-kubernetes-patch-strategy"] = strategy }
    if let key = field.patchMergeKey { result["x-kubernetes-patch-merge-key"] = .string(key) }
    return result
  }

  private static func patchStrategy(_ field: FieldInfo) -> JSONValue? {
    switch (field.patchMerges, field.patchRetainsKeys) {
    case (true, true): "merge,retainKeys"
    case (true, false): "merge"
    case (false, true): "retainKeys"
    case (false, false): field.patchReplaces ? "replace" : nil
    }
  }

  /// Only where the type doesn't say the same already.
  private func addMapType(of field: FieldInfo, to result: inout JSONValue) {
    switch field.type {
    case .map where field.isAtomicMap: result["x-kubernetes-map-type"] = "atomic"
    case .object(let type) where !field.isAtomicMap && TypeExtensions.atomic.contains(schema[type].name):
      result = extensible(result)
      result["x-kubernetes-map-type"] = "granular"
    default: break
    }
  }

  private static func parsed(_ text: String) -> JSONValue {
    switch text {
    case "{}": [:]
    case "\"\"": ""
    default: (try? JSONValue.parse(Array(text.utf8))) ?? .null
    }
  }

  mutating func value(_ type: ValueType) -> JSONValue {
    switch type {
    case .string, .duration: ["type": "string"]
    case .boolean: ["type": "boolean"]
    case .int32: ["type": "integer", "format": "int32"]
    case .int64: ["type": "integer", "format": "int64"]
    case .double: ["type": "number", "format": "double"]
    case .bytes: ["type": "string", "format": "byte"]
    case .object(let inner): reference(inner)
    case .array(let element), .wrappedArray(let element): ["type": "array", "items": value(element)]
    case .map(let element): ["type": "object", "additionalProperties": value(element)]
    case .time: reference(Self.meta + "Time", .plain(["type": "string", "format": "date-time"]))
    case .microTime: reference(Self.meta + "MicroTime", .plain(["type": "string", "format": "date-time"]))
    case .fieldsV1: reference(Self.meta + "FieldsV1", .plain(["type": "object"]))
    case .rawExtension:
      reference("io.k8s.apimachinery.pkg.runtime.RawExtension", .plain(["type": "object"]))
    case .quantity: quantity()
    case .intOrString: intOrString()
    case .any: reference(Self.definitions + "JSON", .plain([:]))
    case .schemaOrArray: reference(Self.definitions + "JSONSchemaPropsOrArray", .plain([:]))
    case .schemaOrBool: reference(Self.definitions + "JSONSchemaPropsOrBool", .plain([:]))
    case .schemaOrStrings: reference(Self.definitions + "JSONSchemaPropsOrStringArray", .plain([:]))
    }
  }

  private mutating func quantity() -> JSONValue {
    let name = "io.k8s.apimachinery.pkg.api.resource.Quantity"
    if edition == .v2 { return reference(name, .plain(["type": "string"])) }
    return reference(name, .plain(["oneOf": [["type": "string"], ["type": "number"]]]))
  }

  private mutating func intOrString() -> JSONValue {
    let name = "io.k8s.apimachinery.pkg.util.intstr.IntOrString"
    if edition == .v2 { return reference(name, .plain(["type": "string", "format": "int-or-string"])) }
    return reference(
      name, .plain(["format": "int-or-string", "oneOf": [["type": "integer"], ["type": "string"]]]))
  }
}
