internal import KubeDiscovery
package import KubeObject
internal import KubeSchema

/// What a list says of itself.
package struct ListMetadata: Sendable {
  package var revision: Int64
  /// Where the next page begins; empty for the last.
  package var token: String
  package var remaining: Int64?

  package init(revision: Int64, token: String = "", remaining: Int64? = nil) {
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
/// end. Forms that can't be written so (protobuf, whose length comes first, and YAML, whose keys are sorted)
/// gather.
package struct ListWriter: Sendable {
  private let writer: ObjectWriter
  private let metadata: ListMetadata
  private var count = 0
  private var gathered: [JSONValue] = []
  private var message: [UInt8] = []

  package init(_ writer: ObjectWriter, _ metadata: ListMetadata) {
    self.writer = writer
    self.metadata = metadata
  }

  private var form: AnswerForm { writer.form }
  private var isStreamed: Bool { form.encoding == .json && !form.isPretty }

  package func head() throws(APIStatus) -> [UInt8] {
    guard isStreamed else { return [] }
    let (kind, apiVersion): (String, String)
    var columns: [UInt8] = []
    switch form.shape {
    case .object: (kind, apiVersion) = (writer.served.listKind, writer.served.kind.apiVersion)
    case .metadata(let version): (kind, apiVersion) = ("PartialObjectMetadataList", "meta.k8s.io/\(version)")
    case .table(let version):
      (kind, apiVersion) = ("Table", "meta.k8s.io/\(version)")
      columns = Array(#","columnDefinitions":"#.utf8) + JSONValue.array(writer.columns).encoded()
    }
    let head: JSONValue = [
      "kind": .string(kind), "apiVersion": .string(apiVersion), "metadata": metadata.json,
    ]
    return head.encoded().dropLast() + columns + Array((isTable ? #","rows":["# : #","items":["#).utf8)
  }

  private var isTable: Bool { if case .table = form.shape { true } else { false } }

  /// What the item adds.
  package mutating func item(_ kept: KeptObject, key: String) throws(APIStatus) -> [UInt8] {
    guard case .object = form.shape, isStreamed || form.encoding == .protobuf else {
      return try add(try writer.object(kept, key))
    }
    return add(encoded: try writer.plain(kept, key: key, withKind: isStreamed && !writer.isBuiltIn))
  }

  /// What stands for an item that can't be read: that it is there, and why no more of it is shown.
  package mutating func placeholder(_ key: String, revision: Int64, why: String) throws(APIStatus) -> [UInt8]
  {
    try add(writer.placeholder(key, revision: revision, why: why))
  }

  /// An item in the served version.
  package mutating func add(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    switch form.shape {
    case .object:
      var object = object
      if writer.isBuiltIn {
        object["kind"] = nil
        object["apiVersion"] = nil
      }
      if form.encoding == .protobuf { return add(encoded: try writer.message(object)) }
      return gather(object)
    case .metadata(let version):
      return gather(writer.metadata(object, kind: "PartialObjectMetadata", version: version))
    case .table(let version): return gather(writer.row(object, version: version))
    }
  }

  private mutating func add(encoded item: [UInt8]) -> [UInt8] {
    if isStreamed { return separated(item) }
    message.append(0x12)
    appendLength(item.count)
    message += item
    return []
  }

  private mutating func gather(_ value: JSONValue) -> [UInt8] {
    if isStreamed { return separated(value.encoded()) }
    gathered.append(value)
    return []
  }

  private mutating func separated(_ text: [UInt8]) -> [UInt8] {
    defer { count += 1 }
    return count == 0 ? text : [UInt8(ascii: ",")] + text
  }

  private mutating func appendLength(_ length: Int) {
    var rest = UInt64(length)
    while rest >= 0x80 {
      message.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    message.append(UInt8(truncatingIfNeeded: rest))
  }

  package mutating func end() throws(APIStatus) -> [UInt8] {
    if isStreamed { return Array("]}\n".utf8) }
    switch form.shape {
    case .object where form.encoding == .protobuf:
      let kind = GroupVersionKind(
        group: writer.served.kind.group, version: writer.served.kind.version, kind: writer.served.listKind)
      var list: [UInt8] = []
      do {
        guard let type = Schema.shared.type(of: kind) else { throw CodecError("no type of \(kind)") }
        list = try Protobuf.encode(["metadata": metadata.json], as: type)
      } catch {
        throw .internalError("unable to encode a list: \(error)")
      }
      return Protobuf.envelope(raw: list + message, kind: kind)
    case .object:
      return try writer.encode([
        "kind": .string(writer.served.listKind), "apiVersion": .string(writer.served.kind.apiVersion),
        "metadata": metadata.json, "items": .array(gathered),
      ])
    case .metadata(let version):
      return try writer.encode([
        "kind": "PartialObjectMetadataList", "apiVersion": .string("meta.k8s.io/\(version)"),
        "metadata": metadata.json, "items": .array(gathered),
      ])
    case .table(let version):
      return try writer.encode([
        "kind": "Table", "apiVersion": .string("meta.k8s.io/\(version)"), "metadata": metadata.json,
        "columnDefinitions": .array(writer.columns), "rows": .array(gathered),
      ])
    }
  }
}
