internal import CEL
internal import KubeObject
internal import StringFormats

/// The CEL types of schemas. Where a schema sets no bound, a value is taken to be as large as a request can make
/// it. The figures are kube-apiserver's, so that the same rules fit the cost limits.
enum SchemaTypes {
  typealias Property = (name: String, node: RuleNode)

  static let maxRequestBytes: Int64 = 3 << 20
  /// A request without the quotes or brackets of its one value.
  private static let maxContentBytes = maxRequestBytes - 2

  /// Returns nil for a schema of another type, or of none.
  static func scalar(_ schema: JSONValue) -> DeclaredType? {
    // A character takes up to four bytes.
    let textBytes = bound(schema, "maxLength").map { min($0, .max / 4) * 4 }
    if schema["x-kubernetes-int-or-string"]?.bool == true {
      return DeclaredType(.dyn, maxElements: textBytes ?? maxContentBytes, minSerializedSize: 1)
    }
    switch (schema["type"]?.string, schema["format"]?.string) {
    case ("boolean", _): return .bool
    case ("integer", _): return .int
    case ("number", _): return .double
    case ("string", "byte"):
      return DeclaredType(
        .bytes, maxElements: bound(schema, "maxLength") ?? maxContentBytes, minSerializedSize: 2)
    case ("string", "duration"): return duration
    case ("string", "date"): return DeclaredType(.timestamp, maxElements: 12, minSerializedSize: 12)
    case ("string", "date-time"): return DeclaredType(.timestamp, maxElements: 32, minSerializedSize: 21)
    case ("string", _):
      let longest = schema["enum"]?.array?.map { Int64($0.string?.utf8.count ?? 0) }.max()
      return (textBytes ?? longest).map { DeclaredType(.string, maxElements: $0, minSerializedSize: 2) }
        ?? text
    default: return nil
    }
  }

  static func list(_ schema: JSONValue, of element: DeclaredType, kind: DeclaredType.ListKind) -> DeclaredType
  {
    let count = bound(schema, "maxItems") ?? maxContentBytes / (element.minSerializedSize + 1)
    return .list(element, maxElements: count, kind: kind)
  }

  static func map(_ schema: JSONValue, of value: DeclaredType) -> DeclaredType {
    let count = bound(schema, "maxProperties") ?? maxContentBytes / (value.minSerializedSize + 6)
    return .map(.string, value, maxElements: count)
  }

  /// - isResource: whether it is a whole object. Rules see its `apiVersion` and `kind`, and of its metadata
  ///   `name` and `generateName`.
  static func object(_ schema: JSONValue, _ properties: [Property], name: String, isResource: Bool)
    -> DeclaredType
  {
    var types: [(name: String, type: DeclaredType)] = properties.compactMap { property in
      property.node.type.map { (property.name, $0) }
    }
    if isResource, !declaresIdentity(schema) {
      let names = ["name", "generateName"].map { ObjectType.Field($0, text) }
      types.removeAll { ["apiVersion", "kind", "metadata"].contains($0.name) }
      types += [("apiVersion", text), ("kind", text), ("metadata", .object(name + ".metadata", names))]
    }
    let required = Set((schema["required"]?.array ?? []).compactMap(\.string))
    var fields: [ObjectType.Field] = []
    var size: Int64 = 2
    for (key, type) in types {
      fields += FieldNames.names(of: key).map { ObjectType.Field($0, key: key, type) }
      guard required.contains(key), schema.at("properties", key, "default") == nil else { continue }
      size += Int64(key.utf8.count) + type.minSerializedSize + 4
    }
    return .object(name, fields, minSerializedSize: size)
  }

  static func bound(_ schema: JSONValue, _ name: String) -> Int64? { schema[name]?.int64.map { max($0, 0) } }

  private static func declaresIdentity(_ schema: JSONValue) -> Bool {
    let own = schema["properties"]
    let metadata = own?.at("metadata", "properties")
    let texts: [JSONValue?] = [
      own?["apiVersion"], own?["kind"], metadata?["name"], metadata?["generateName"],
    ]
    return texts.allSatisfy { $0?["type"]?.string == "string" }
  }

  private static let text = DeclaredType(.string, maxElements: maxContentBytes, minSerializedSize: 2)

  private static let duration = DeclaredType(.duration, maxElements: 32, minSerializedSize: 3) {
    (text: String) throws(EvaluationError) -> CELValue in
    guard let nanoseconds = DurationText.nanoseconds(text) else { throw .failed("Invalid duration \(text)") }
    return .duration(nanoseconds)
  }
}
