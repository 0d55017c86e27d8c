internal import Catalog
internal import Conversions
internal import CustomResources
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Printers
internal import Registry

/// Objects of a resource, in the form that a client takes: what stands between the store's bytes and the
/// wire. Where the client's version is the one that is stored, no object is made on the way.
struct ObjectWriter: Sendable {
  enum IncludedObject: String, Sendable {
    case none = "None"
    case metadata = "Metadata"
    case object = "Object"
  }

  let served: ServedResource
  let codec: ObjectCodec
  let formats: SharedFormats
  let format: ResponseFormat
  /// What a table's rows carry beside their cells.
  var included: IncludedObject
  /// Ages in tables are counted up to this.
  let now: Timestamp
  /// Whose columns tables have.
  private var printed: (kind: GroupVersionKind, custom: CustomVersion?)

  init(
    served: ServedResource, codec: ObjectCodec, formats: SharedFormats, format: ResponseFormat,
    included: IncludedObject = .metadata, now: Timestamp
  ) {
    self.served = served
    self.codec = codec
    self.formats = formats
    self.format = format
    self.included = included
    self.now = now
    printed = (served.kind, served.custom)
  }

  /// One object that is stored, whole: an answer's body.
  func body(_ stored: StoredObject, key: String) throws(APIStatus) -> [UInt8] {
    if let bytes = try transcoded(stored, key: key, isItem: false) { return bytes }
    // The garbage collector watches the metadata of every custom object.
    if case .metadata = format.shape,
      let partial = codec.decodeCustomMetadata(stored, omitsManagedFields: format.omitsManagedFields)
    {
      return try body(partial)
    }
    return try body(try object(stored, key))
  }

  /// The same for an object that a webhook may have to convert.
  nonisolated(nonsending) func convertedBody(_ stored: StoredObject, key: String) async throws(APIStatus)
    -> [UInt8]
  {
    guard callsWebhook else { return try body(stored, key: key) }
    return try body(try await codec.load(stored, key: key))
  }

  /// Returns an object of the registry's in the served version, as far as the response shows it.
  func converted(_ object: JSONValue) async throws(APIStatus) -> JSONValue {
    callsWebhook
      ? try await codec.convert(object, to: served.kind) : try codec.versioned(object, as: served.kind)
  }

  /// Metadata alone is shown as it is stored. So the garbage collector and the deletion of namespaces go on while
  /// a conversion webhook is down.
  var callsWebhook: Bool {
    if case .metadata = format.shape { false } else { served.converter != nil }
  }

  /// One object that is not in the store as it stands, in the served version.
  func body(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    switch format.shape {
    case .object, .addresses: try encode(object)
    case .metadata(let version): try encode(metadata(object, kind: "PartialObjectMetadata", version: version))
    case .table(let version): try encode(table([object], version: version, metadata: [:]))
    }
  }

  /// The scale of one, which has columns of its own.
  func body(scale: JSONValue) throws(APIStatus) -> [UInt8] {
    var writer = self
    writer.printed = (ScaleConversion.kind, nil)
    return try writer.body(scale)
  }

  /// In the served version.
  func object(_ stored: StoredObject, _ key: String) throws(APIStatus) -> JSONValue {
    try codec.versioned(try codec.decode(stored, key: key), as: served.kind)
  }

  /// The object or its metadata, straight from the stored message; nil where an object has to be made first.
  /// - isItem: of a list, where objects have no kind and messages no envelope.
  func transcoded(_ stored: StoredObject, key: String, isItem: Bool) throws(APIStatus) -> [UInt8]? {
    guard format.encoding != .yaml, !format.isPretty, case .builtIn(var type) = served.shape,
      var raw = try reencodedIfNeeded(stored, key)
    else { return nil }
    var kind = served.kind
    switch format.shape {
    case .object: break
    case .addresses: raw = PodAddresses.message(of: ProtobufView(raw, type))[...]
    case .table: return nil
    case .metadata(let version):
      guard let partial = Self.metadataType, let metadata = ProtobufView(raw, type)["metadata"] else {
        return nil
      }
      kind = GroupVersionKind(group: "meta.k8s.io", version: version, kind: "PartialObjectMetadata")
      (type, raw) = (partial, Protobuf.field(1, metadata.bytes)[...])
    }
    if format.omitsManagedFields { raw = Self.withoutManagedFields(raw, type) }
    let version = String(stored.modRevision)
    do {
      if format.encoding == .protobuf {
        let message = try Protobuf.raw(raw, resourceVersion: version)
        return isItem ? message : Protobuf.envelope(raw: message, kind: kind)
      }
      var text: [UInt8] = []
      try Protobuf.writeJSON(
        raw, as: type, kind: isItem && kind == served.kind ? nil : kind, resourceVersion: version,
        into: &text)
      return text
    } catch {
      throw .internalError("unable to decode the object stored at \"\(key)\": \(error)")
    }
  }

  /// The metadata is the first field of every message, and the managed fields, number 17, are its last.
  private static func withoutManagedFields(_ raw: ArraySlice<UInt8>, _ type: TypeID) -> ArraySlice<UInt8> {
    guard let metadata = ProtobufView(raw, type)["metadata"],
      let managed = metadata.encoded(fields: [17]).first
    else { return raw }
    var message = Protobuf.field(1, metadata.bytes[..<managed.startIndex])
    message += raw[metadata.bytes.endIndex...]
    return message[...]
  }

  private static let metadataType = Schema.shared.type(
    named: "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata")

  /// The stored bytes, where they say all that is served. Those of a StatefulSet's claims don't tell their
  /// kind, and kube-apiserver stores a new claim without its phase.
  func storedMessage(_ stored: StoredObject) -> ArraySlice<UInt8>? {
    guard served.kind == codec.storedAs, served.kind.kind != "StatefulSet",
      served.kind.kind != "PersistentVolumeClaim",
      let envelope = try? Protobuf.open(stored.value, likely: served.kind), envelope.kind == served.kind
    else { return nil }
    return stored.value[envelope.raw]
  }

  /// The stored message. `PodAddresses` works only on protobuf, so for it a pod that is stored as JSON is converted.
  private func reencodedIfNeeded(_ stored: StoredObject, _ key: String) throws(APIStatus) -> ArraySlice<
    UInt8
  >? {
    if let raw = storedMessage(stored) { return raw }
    guard format.shape == .addresses else { return nil }
    return try message(try object(stored, key))[...]
  }

  /// The object or its metadata in protobuf, without an envelope.
  func message(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    let type: TypeID? =
      switch (format.shape, served.shape) {
      case (.object, .builtIn(let type)), (.addresses, .builtIn(let type)): type
      case (.metadata, _): Self.metadataType
      default: nil
      }
    guard let type else { throw .notAcceptable(["application/json"]) }
    do {
      return try Protobuf.encode(object, as: type)
    } catch {
      throw .internalError("unable to encode an object: \(error)")
    }
  }

  var isBuiltIn: Bool { if case .builtIn = served.shape { true } else { false } }

  /// What is shown of an object that can't be read: that it is there, where, and why there is no more of it.
  func placeholder(_ key: String, revision: Int64, why: String) -> JSONValue {
    let scope = ObjectScope(served, key: key.utf8)
    var object: JSONValue = [
      "kind": .string(served.kind.kind), "apiVersion": .string(served.kind.apiVersion),
      "metadata": [
        "name": .string(scope.name), "resourceVersion": .string(String(revision)),
        "annotations": ["tern.dev/unreadable": .string(why)],
      ],
    ]
    if !scope.namespace.isEmpty { object.set("metadata", "namespace", to: .string(scope.namespace)) }
    return object
  }

  /// Any object of the API, in the encoding asked for.
  func encode(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    try ResponseEncoding.encode(object, format)
  }

  // MARK: Shapes

  func metadata(_ object: JSONValue, kind: String, version: String) -> JSONValue {
    [
      "kind": .string(kind), "apiVersion": .string("meta.k8s.io/\(version)"),
      "metadata": object["metadata"] ?? [:],
    ]
  }

  /// A table of some objects.
  /// - metadata: of the list that they are of.
  func table(_ objects: [JSONValue], version: String, metadata: JSONValue) throws(APIStatus)
    -> JSONValue
  {
    var rows: [JSONValue] = []
    for object in objects { rows.append(row(object, version: version)) }
    var listMetadata = metadata
    if objects.count == 1, listMetadata["resourceVersion"] == nil, let object = objects.first {
      listMetadata["resourceVersion"] = .string(object.resourceVersion)
    }
    return [
      "kind": "Table", "apiVersion": .string("meta.k8s.io/\(version)"), "metadata": listMetadata,
      "columnDefinitions": .array(columns), "rows": .array(rows),
    ]
  }

  var columns: [JSONValue] {
    (printed.custom?.columns ?? Printing.columns(of: printed.kind)).map { column in
      [
        "name": .string(column.name), "type": .string(column.type), "format": .string(column.format),
        "description": .string(column.description), "priority": .number(JSONNumber(column.priority)),
      ]
    }
  }

  func row(_ object: JSONValue, version: String) -> JSONValue {
    let cells =
      printed.custom?.cells(of: object, now: now) ?? Printing.cells(of: object, kind: printed.kind, now: now)
    return row(object, cells: cells, version: version)
  }

  func row(_ object: JSONValue, cells: [JSONValue], version: String) -> JSONValue {
    var row: JSONValue = ["cells": .array(cells)]
    let conditions = Printing.rowConditions(of: object, kind: served.kind)
    if !conditions.isEmpty { row["conditions"] = .array(conditions) }
    switch included {
    case .none: break
    case .metadata: row["object"] = metadata(object, kind: "PartialObjectMetadata", version: version)
    case .object: row["object"] = object
    }
    return row
  }
}
