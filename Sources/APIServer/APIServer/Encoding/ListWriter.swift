internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage

/// What a list says of itself.
struct ListMetadata: Sendable {
  var revision: Int64
  /// Where the next page begins; empty for the last.
  var token: String
  var remaining: Int64?

  init(revision: Int64, token: String = "", remaining: Int64? = nil) {
    self.revision = revision
    self.token = token
    self.remaining = remaining
  }

  var json: JSONValue {
    var value: JSONValue = ["resourceVersion": .string(String(revision))]
    if !token.isEmpty { value["continue"] = .string(token) }
    if let remaining { value["remainingItemCount"] = .number(JSONNumber(Int(remaining))) }
    return value
  }
}

/// Writes a list piece by piece, so that its size doesn't matter: a head, its items one after the other, an
/// end. Forms for people (YAML, whose keys are sorted, and indented JSON) gather until the end.
struct ListWriter: Sendable {
  private let writer: ObjectWriter
  private let metadata: ListMetadata
  private var count = 0
  private var gathered: [JSONValue] = []

  init(_ writer: ObjectWriter, _ metadata: ListMetadata) {
    self.writer = writer
    self.metadata = metadata
  }

  private var format: ResponseFormat { writer.format }
  private var isTable: Bool { if case .table = format.shape { true } else { false } }
  private var itemsName: String { isTable ? "rows" : "items" }

  /// Whether the list can be written without all of it being there.
  var isWrittenInParts: Bool {
    format.encoding == .protobuf ? !isTable : format.encoding == .json && !format.isPretty
  }

  private var kind: GroupVersionKind {
    switch format.shape {
    case .object: GroupVersionKind(apiVersion: writer.served.kind.apiVersion, kind: writer.served.listKind)
    case .metadata(let version):
      GroupVersionKind(group: "meta.k8s.io", version: version, kind: "PartialObjectMetadataList")
    case .table(let version): GroupVersionKind(group: "meta.k8s.io", version: version, kind: "Table")
    }
  }

  private var withoutItems: JSONValue {
    var list: JSONValue = [
      "kind": .string(kind.kind), "apiVersion": .string(kind.apiVersion), "metadata": metadata.json,
    ]
    if isTable { list["columnDefinitions"] = .array(writer.columns) }
    return list
  }

  /// What stands before and after the items, of a list that is written in parts.
  /// - length: of all that the items add. Only protobuf needs it.
  func frame(around length: Int) throws(APIStatus) -> (head: [UInt8], end: [UInt8]) {
    guard format.encoding == .protobuf else {
      return (withoutItems.encoded().dropLast() + Array(#","\#(itemsName)":["#.utf8), Array("]}\n".utf8))
    }
    guard let type = Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta"),
      let message = try? Protobuf.encode(metadata.json, as: type)
    else { throw .internalError("unable to encode the metadata of a list") }
    let first = Protobuf.field(1, message[...])
    let envelope = Protobuf.envelope(around: first.count + length, kind: kind)
    return (envelope.head + first, envelope.end)
  }

  /// The whole list, of all that its items added.
  func whole(_ items: [UInt8]) throws(APIStatus) -> [UInt8] {
    guard isWrittenInParts else {
      var list = withoutItems
      list[itemsName] = .array(gathered)
      return try writer.encode(list)
    }
    let (head, end) = try frame(around: items.count)
    return head + items + end
  }

  /// What the item adds.
  mutating func item(_ stored: StoredObject, key: String) throws(APIStatus) -> [UInt8] {
    if let bytes = try writer.transcoded(stored, key: key, isItem: true) { return add(encoded: bytes) }
    return try add(try writer.object(stored, key))
  }

  /// What stands for an item that can't be read: that it is there, and why no more of it is shown.
  mutating func placeholder(_ key: String, revision: Int64, why: String) throws(APIStatus) -> [UInt8] {
    try add(writer.placeholder(key, revision: revision, why: why))
  }

  /// An item in the served version.
  mutating func add(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    var item = object
    switch format.shape {
    case .object:
      if writer.isBuiltIn {
        item["kind"] = nil
        item["apiVersion"] = nil
      }
    case .metadata(let version):
      item = writer.metadata(object, kind: "PartialObjectMetadata", version: version)
    case .table(let version): item = writer.row(object, version: version)
    }
    guard isWrittenInParts else {
      gathered.append(item)
      return []
    }
    return add(encoded: format.encoding == .protobuf ? try writer.message(item) : item.encoded())
  }

  private mutating func add(encoded item: [UInt8]) -> [UInt8] {
    defer { count += 1 }
    if format.encoding == .protobuf { return Protobuf.field(2, item[...]) }
    return count == 0 ? item : [UInt8(ascii: ",")] + item
  }
}
