internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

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
  /// The format under which the cache keeps items, and the time of this list. Protobuf is little more than a copy
  /// of the stored bytes, and tables have ages.
  private let keeping: (format: Int, now: Int)?
  private var count = 0
  private var gathered: [JSONValue] = []

  init(_ writer: ObjectWriter, _ metadata: ListMetadata) {
    self.writer = writer
    self.metadata = metadata
    let isKept = writer.format.encoding == .json && !writer.format.isPretty
    keeping = isKept ? writer.sharedFormat.map { ($0, ItemMemory.now) } : nil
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
    case .object, .addresses:
      GroupVersionKind(apiVersion: writer.served.kind.apiVersion, kind: writer.served.listKind)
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

  /// Appends the item, or what stands for one that can't be read: its name, so that it can be found and deleted.
  mutating func append(_ item: CachedObject, to bytes: inout [UInt8], unreadable: inout [String]) {
    var key: String { String(decoding: item.key, as: UTF8.self) }
    do throws(APIStatus) {
      if let keeping {
        let json = try item.listItem(format: keeping.format, now: keeping.now) { () throws(APIStatus) in
          let stored = item.stored
          if let json = try writer.transcoded(stored, key: key, isItem: true) { return json }
          return shaped(try writer.object(stored, key)).encoded()
        }
        append(encoded: json, to: &bytes)
      } else if let message = message(of: item) {
        message.appendAsItem(to: &bytes)
        count += 1
      } else if let encoded = try writer.transcoded(item.stored, key: key, isItem: true) {
        append(encoded: encoded, to: &bytes)
      } else {
        bytes += try add(try writer.object(item.stored, key))
      }
    } catch {
      unreadable.append(error.message)
      bytes += (try? add(writer.placeholder(key, revision: item.modRevision, why: error.message))) ?? []
    }
  }

  /// Returns how many bytes `append` appends to a list in protobuf.
  func length(of item: CachedObject) -> Int {
    if let message = message(of: item) { return message.itemCount }
    var (list, bytes, unreadable) = (self, [UInt8](), [String]())
    list.append(item, to: &bytes, unreadable: &unreadable)
    return bytes.count
  }

  /// Returns nil unless the item is its stored message with nothing changed but the resource version.
  private func message(of item: CachedObject) -> VersionedMessage? {
    guard format == ResponseFormat(encoding: .protobuf), writer.isBuiltIn,
      let raw = writer.storedMessage(item.stored)
    else { return nil }
    return try? VersionedMessage(raw, resourceVersion: String(item.modRevision))
  }

  /// Returns what an item in the served version adds.
  mutating func add(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    let item = shaped(object)
    guard isWrittenInParts else {
      gathered.append(item)
      return []
    }
    var bytes: [UInt8] = []
    append(encoded: format.encoding == .protobuf ? try writer.message(item) : item.encoded(), to: &bytes)
    return bytes
  }

  private func shaped(_ object: JSONValue) -> JSONValue {
    var item = object
    switch format.shape {
    case .object, .addresses:
      if writer.isBuiltIn {
        item["kind"] = nil
        item["apiVersion"] = nil
      }
    case .metadata(let version):
      item = writer.metadata(object, kind: "PartialObjectMetadata", version: version)
    case .table(let version): item = writer.row(object, version: version)
    }
    return item
  }

  private mutating func append(encoded item: [UInt8], to bytes: inout [UInt8]) {
    if format.encoding == .protobuf {
      bytes += Protobuf.field(2, item[...])
    } else {
      if count > 0 { bytes.append(UInt8(ascii: ",")) }
      bytes += item
    }
    count += 1
  }
}
