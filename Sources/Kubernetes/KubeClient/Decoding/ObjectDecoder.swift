internal import Bytes
package import KubeObject
internal import KubeSchema
package import KubeTypes

/// Decodes responses in protobuf or JSON. Objects get their `kind` and `apiVersion`, and lose their managed
/// fields, which are often half of an object.
package struct ObjectDecoder: Sendable {
  package enum Detail: Sendable {
    case everything
    case metadata
    /// Metadata without labels and annotations.
    case ownership
  }

  package enum EventKind: String, Sendable {
    case added = "ADDED"
    case modified = "MODIFIED"
    case deleted = "DELETED"
    /// Nothing changed up to the object's resource version. It has no other contents.
    case bookmark = "BOOKMARK"
  }

  package struct Page: Sendable {
    package var objects: [PackedObject] = []
    package var resourceVersion = ""
    package var continuation = ""
  }

  package static let protobufType = "application/vnd.kubernetes.protobuf"

  private typealias Reader = ProtobufReader<CodecError>

  private static let statusType = Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.Status")
  /// The literal runs unspecialized code, so it is evaluated only once.
  private static let omittedForOwnership: PackedObject.Omissions = [.managedFields, .labelsAndAnnotations]

  private let detail: Detail
  /// The kind of the last object, which is nearly always that of the next.
  private var last: (kind: GroupVersionKind, type: TypeID)?

  package init(_ detail: Detail = .everything) { self.detail = detail }

  /// The Accept header for JSON. A server that cannot send only metadata sends whole objects.
  package static func jsonType(onlyMetadata: Bool, isList: Bool = false) -> String {
    onlyMetadata ? "application/json\(metadataForm(isList: isList)),application/json" : "application/json"
  }

  /// The parameters of a media type that ask for PartialObjectMetadata.
  package static func metadataForm(isList: Bool) -> String {
    ";as=PartialObjectMetadata\(isList ? "List" : "");g=meta.k8s.io;v=v1"
  }

  /// One object, or a Status.
  package func object(_ bytes: [UInt8]) throws(APIStatus) -> JSONValue {
    guard bytes.starts(with: Protobuf.magic) else { return trimmed(try Self.tape(bytes)) }
    var decoder = self
    return try Self.decoding { () throws(CodecError) in try decoder.enveloped(bytes).json }
  }

  /// One page of a list. No more than one object at a time is a tree.
  package mutating func page(_ bytes: [UInt8]) throws(APIStatus) -> Page {
    guard !bytes.starts(with: Protobuf.magic) else {
      return try Self.decoding { () throws(CodecError) in try protobufPage(bytes) }
    }
    let list = try Self.tape(bytes)
    let kind = Self.itemKind(of: list["kind"]?.string ?? "")
    let objects = (list["items"]?.elements ?? []).map { item in
      var object = trimmed(item)
      object.setDefaultIfEmpty("kind", kind)
      object.setDefaultIfEmpty("apiVersion", list["apiVersion"]?.string ?? "")
      return PackedObject(object)
    }
    return Page(
      objects: objects, resourceVersion: list["metadata"]?["resourceVersion"]?.string ?? "",
      continuation: list["metadata"]?["continue"]?.string ?? "")
  }

  /// One frame of a watch. Throws the Status of an error event.
  package mutating func event(
    _ frame: ArraySlice<UInt8>, isProtobuf: Bool
  ) throws(APIStatus) -> (kind: EventKind, object: PackedObject) {
    let (type, object): (String, PackedObject)
    if isProtobuf {
      (type, object) = try Self.decoding { () throws(CodecError) in try protobufEvent(frame) }
    } else {
      let event = try Self.tape(Array(frame))
      (type, object) = (event["type"]?.string ?? "", PackedObject(event["object"].map(trimmed) ?? .null))
    }
    guard let kind = EventKind(rawValue: type) else {
      throw APIStatus(json: object.json) ?? Self.malformed("a watch event has the type \"\(type)\"")
    }
    return (kind, object)
  }

  // MARK: JSON

  private static func tape(_ bytes: [UInt8]) throws(APIStatus) -> JSONNode {
    do throws(JSONError) {
      return try JSONTape(bytes, limits: KubeClient.limits).root
    } catch {
      throw malformed("\(error)")
    }
  }

  private func trimmed(_ node: JSONNode) -> JSONValue {
    let managedFields = node["metadata"]?["managedFields"]
    guard detail != .everything, node["kind"]?.string != "Status" else {
      return node.tree(without: managedFields).value
    }
    var object = JSONObject()
    for name in ["kind", "apiVersion"] { object[name] = node[name]?.value }
    var metadata = node["metadata"]?.tree(without: managedFields).value ?? [:]
    if detail == .ownership { (metadata["labels"], metadata["annotations"]) = (nil, nil) }
    object["metadata"] = metadata
    return .object(object)
  }

  // MARK: Protobuf

  private mutating func enveloped(_ bytes: [UInt8]) throws(CodecError) -> PackedObject {
    let envelope = try Protobuf.open(bytes, likely: last?.kind)
    return try message(bytes[envelope.raw], of: envelope.kind)
  }

  private mutating func message(
    _ bytes: ArraySlice<UInt8>, of kind: GroupVersionKind
  ) throws(CodecError) -> PackedObject {
    if kind.kind == "Status", let type = Self.statusType {
      return try PackedObject(protobuf: bytes, as: type, kind: kind, omitting: [])
    }
    // Every object has its metadata in the same field, so it reads as a PartialObjectMetadata.
    var type = Unstructured.type
    if detail == .everything {
      guard let known = last?.kind == kind ? last?.type : Schema.shared.type(of: kind) else {
        throw CodecError("\(kind) is not known")
      }
      type = known
    }
    last = (kind, type)
    return try PackedObject(
      protobuf: bytes, as: type, kind: kind,
      omitting: detail == .ownership ? Self.omittedForOwnership : .managedFields)
  }

  private mutating func protobufPage(_ bytes: [UInt8]) throws(CodecError) -> Page {
    let envelope = try Protobuf.open(bytes)
    let list = envelope.kind
    let kind = GroupVersionKind(group: list.group, version: list.version, kind: Self.itemKind(of: list.kind))
    var page = Page()
    for (number, field) in try Self.blocks(of: bytes[envelope.raw]) {
      if number == 2 { page.objects.append(try message(field, of: kind)) }
      guard number == 1 else { continue }
      for (number, text) in try Self.blocks(of: field) {
        if number == 2 { page.resourceVersion = String(decoding: text, as: UTF8.self) }
        if number == 3 { page.continuation = String(decoding: text, as: UTF8.self) }
      }
    }
    return page
  }

  private mutating func protobufEvent(_ frame: ArraySlice<UInt8>) throws(CodecError) -> (String, PackedObject)
  {
    let fields = try Self.blocks(of: frame)
    guard let type = fields.first(where: { $0.number == 1 }),
      let wrapper = fields.first(where: { $0.number == 2 }),
      let object = try Self.blocks(of: wrapper.bytes).first(where: { $0.number == 1 })
    else { throw CodecError("a watch event has no object") }
    return (String(decoding: type.bytes, as: UTF8.self), try enveloped(Array(object.bytes)))
  }

  /// The fields of a message that are texts or messages.
  private static func blocks(
    of message: ArraySlice<UInt8>
  ) throws(CodecError) -> [(number: Int, bytes: ArraySlice<UInt8>)] {
    try message.withUnsafeBufferPointer { (buffer) throws(CodecError) in
      var blocks: [(number: Int, bytes: ArraySlice<UInt8>)] = []
      var reader = Reader(buffer, buffer.indices)
      while let (number, wire) = try reader.field() {
        guard wire == 2 else {
          try reader.skipValue(ofType: wire)
          continue
        }
        let range = try reader.block()
        blocks.append((number, message.dropFirst(range.lowerBound).prefix(range.count)))
      }
      return blocks
    }
  }

  private static func itemKind(of list: String) -> String {
    list.hasSuffix("List") ? String(list.dropLast(4)) : list
  }

  private static func decoding<Value>(_ body: () throws(CodecError) -> Value) throws(APIStatus) -> Value {
    do throws(CodecError) { return try body() } catch { throw malformed(error.message) }
  }

  private static func malformed(_ why: String) -> APIStatus {
    APIStatus(code: 500, reason: "InternalError", message: "cannot decode the server's response: \(why)")
  }
}
