internal import CustomResources
package import KubeDiscovery
package import KubeObject
internal import KubeRules
internal import KubeSchema

/// Objects of a resource, in the form that a client takes: what stands between the store's bytes and the
/// wire. Where the client's version is the one that is stored, no object is made on the way.
package struct ObjectWriter: Sendable {
  package enum IncludedObject: String, Sendable {
    case none = "None"
    case metadata = "Metadata"
    case object = "Object"
  }

  package let served: ServedResource
  package let codec: ObjectCodec
  package let form: AnswerForm
  /// What a table's rows carry beside their cells.
  package let included: IncludedObject
  /// Ages in tables are counted up to this.
  package let now: Timestamp

  package init(
    served: ServedResource, codec: ObjectCodec, form: AnswerForm, included: IncludedObject = .metadata,
    now: Timestamp
  ) {
    self.served = served
    self.codec = codec
    self.form = form
    self.included = included
    self.now = now
  }

  /// One object that is stored, whole: an answer's body.
  package func body(_ kept: KeptObject, key: String) throws(APIStatus) -> [UInt8] {
    switch form.shape {
    case .object: return try plain(kept, key: key, withKind: true)
    case .metadata(let version):
      return try encode(metadata(try object(kept, key), kind: "PartialObjectMetadata", version: version))
    case .table(let version):
      return try encode(table([try object(kept, key)], version: version, metadata: [:]))
    }
  }

  /// One object that is not in the store as it stands, in the served version.
  package func body(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    switch form.shape {
    case .object: try encode(object)
    case .metadata(let version): try encode(metadata(object, kind: "PartialObjectMetadata", version: version))
    case .table(let version): try encode(table([object], version: version, metadata: [:]))
    }
  }

  /// In the served version.
  package func object(_ kept: KeptObject, _ key: String) throws(APIStatus) -> JSONValue {
    try codec.versioned(try codec.decode(kept, key: key), as: served.kind)
  }

  /// An object in the encoding asked for, without a shape of its own. Items of lists of built-in kinds have
  /// no kind.
  func plain(_ kept: KeptObject, key: String, withKind: Bool) throws(APIStatus) -> [UInt8] {
    if case .builtIn(let type) = served.shape, let raw = storedMessage(kept) {
      let version = String(kept.revision)
      do {
        switch form.encoding {
        case .json where !form.isPretty:
          var text: [UInt8] = []
          text.reserveCapacity(raw.count * 2 + 128)
          try Protobuf.writeJSON(
            raw, as: type, kind: withKind ? served.kind : nil, resourceVersion: version, into: &text)
          return text
        case .protobuf:
          let message = try Protobuf.raw(raw, resourceVersion: version)
          return withKind ? Protobuf.envelope(raw: message, kind: served.kind) : message
        default: break
        }
      } catch {
        throw .internalError("unable to decode what is stored at \"\(key)\": \(error)")
      }
    }
    var object = try object(kept, key)
    if !withKind, case .builtIn = served.shape {
      object["kind"] = nil
      object["apiVersion"] = nil
      if form.encoding == .protobuf { return try message(object) }
    }
    return try encode(object)
  }

  /// The stored bytes, where they say all that is served. Those of a StatefulSet's claims don't tell their
  /// kind, and kube-apiserver stores a new claim without its phase.
  private func storedMessage(_ kept: KeptObject) -> ArraySlice<UInt8>? {
    guard served.kind == codec.storedAs, served.kind.kind != "StatefulSet",
      served.kind.kind != "PersistentVolumeClaim",
      let envelope = try? Protobuf.open(kept.bytes), envelope.kind == served.kind
    else { return nil }
    return kept.bytes[envelope.raw]
  }

  func message(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    guard case .builtIn(let type) = served.shape else { throw .notAcceptable(["application/json"]) }
    do {
      return try Protobuf.encode(object, as: type)
    } catch {
      throw .internalError("unable to encode an object: \(error)")
    }
  }

  var isBuiltIn: Bool { if case .builtIn = served.shape { true } else { false } }

  /// What is shown of an object that can't be read: that it is there, where, and why there is no more of it.
  func placeholder(_ key: String, revision: Int64, why: String) -> JSONValue {
    let parts = key.dropFirst(served.storagePrefix.utf8.count).split(separator: "/")
    var object: JSONValue = [
      "kind": .string(served.kind.kind), "apiVersion": .string(served.kind.apiVersion),
      "metadata": [
        "name": .string(parts.last.map(String.init) ?? ""), "resourceVersion": .string(String(revision)),
        "annotations": ["tern.dev/unreadable": .string(why)],
      ],
    ]
    if served.isNamespaced, parts.count > 1 {
      object.set("metadata", "namespace", to: .string(String(parts[0])))
    }
    return object
  }

  /// Any object of the API, in the encoding asked for.
  package func encode(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    try AnswerEncoding.encode(object, form)
  }

  // MARK: Shapes

  package func metadata(_ object: JSONValue, kind: String, version: String) -> JSONValue {
    [
      "kind": .string(kind), "apiVersion": .string("meta.k8s.io/\(version)"),
      "metadata": object["metadata"] ?? [:],
    ]
  }

  /// A table of some objects.
  /// - metadata: of the list that they are of.
  package func table(_ objects: [JSONValue], version: String, metadata: JSONValue) throws(APIStatus)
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
    (served.custom?.columns ?? Printing.columns(of: served.kind)).map { column in
      [
        "name": .string(column.name), "type": .string(column.type), "format": .string(column.format),
        "description": .string(column.description), "priority": .number(JSONNumber(column.priority)),
      ]
    }
  }

  func row(_ object: JSONValue, version: String) -> JSONValue {
    let cells =
      served.custom?.cells(of: object, now: now) ?? Printing.cells(of: object, kind: served.kind, now: now)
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
