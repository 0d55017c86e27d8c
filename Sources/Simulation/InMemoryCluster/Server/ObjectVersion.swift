internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import KubeTypes
internal import Registry

/// One object as one write left it. Each of its forms is made at most once, however many watches deliver it.
final class ObjectVersion {
  let served: ServedResource
  let key: String
  let revision: Int64
  let createRevision: Int64
  private var bytes: [UInt8]?
  private var decoded: JSONValue?

  /// One of `bytes` and `json` must be given.
  init(
    _ served: ServedResource, key: String, revision: Int64, createRevision: Int64, bytes: [UInt8]?,
    json: JSONValue?
  ) {
    self.served = served
    self.key = key
    self.revision = revision
    self.createRevision = createRevision
    self.bytes = bytes
    decoded = json
    decoded?.set("metadata", "resourceVersion", to: .string(String(revision)))
  }

  var stored: StoredObject {
    if bytes == nil { bytes = try? ObjectCodec(served).encode(json) }
    guard let bytes else { preconditionFailure("\(key) cannot be encoded") }
    return StoredObject(
      key: Array(key.utf8), value: bytes, modRevision: revision, createRevision: createRevision)
  }

  /// The object in its storage version.
  var json: JSONValue {
    if decoded == nil { decoded = try? ObjectCodec(served).decode(stored) }
    guard let decoded else { preconditionFailure("\(key) cannot be decoded") }
    return decoded
  }

  private lazy var packed = PackedObject(json)

  private(set) lazy var packedMetadata = PackedObject(json.partialObjectMetadata)

  func json(as wanted: ServedResource) -> JSONValue {
    if wanted.kind == served.storedAs { return json }
    guard let converted = try? ObjectCodec(wanted).versioned(json, as: wanted.kind) else {
      preconditionFailure("\(key) cannot be converted to \(wanted.kind)")
    }
    return converted
  }

  func packed(as wanted: ServedResource) -> PackedObject {
    wanted.kind == served.storedAs ? packed : PackedObject(json(as: wanted))
  }

  /// Returns the object as a watch reports its removal: in its last state, with the revision of the removal.
  func removed(at revision: Int64) -> ObjectVersion {
    ObjectVersion(
      served, key: key, revision: revision, createRevision: createRevision, bytes: nil, json: json)
  }
}

extension JSONValue {
  /// The object as a client gets it that asks for metadata alone.
  var partialObjectMetadata: JSONValue {
    ["apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadata", "metadata": self["metadata"] ?? [:]]
  }
}
