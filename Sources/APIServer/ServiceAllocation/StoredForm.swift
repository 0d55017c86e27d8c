internal import KubeObject
internal import KubeSchema
internal import KubeStorage

/// The objects that this module reads and writes itself, as upstream keeps them in the store.
enum StoredForm {
  static let service = Kind("", "v1", "Service", type: "core")
  static let ports = Kind("", "v1", "RangeAllocation", type: "core")
  static let address = Kind("networking.k8s.io", "v1", "IPAddress", type: "networking")
  static let range = Kind("networking.k8s.io", "v1", "ServiceCIDR", type: "networking")

  struct Kind: Sendable {
    let name: GroupVersionKind
    let type: String

    init(_ group: String, _ version: String, _ kind: String, type: String) {
      name = GroupVersionKind(group: group, version: version, kind: kind)
      self.type = "io.k8s.api.\(type).\(version).\(kind)"
    }
  }

  static func encode(_ object: JSONValue, _ kind: Kind) throws(APIStatus) -> [UInt8] {
    guard let type = Schema.shared.type(named: kind.type) else {
      throw .internalError("unknown type \(kind.type)")
    }
    do throws(CodecError) {
      return try Protobuf.envelope(object, kind: kind.name, type: type)
    } catch {
      throw .internalError("failed to encode \(kind.name.kind): \(error.message)")
    }
  }

  /// nil for what doesn't decode. kube-apiserver stores JSON under `--storage-media-type=application/json`.
  static func decode(_ bytes: [UInt8], _ kind: Kind) -> JSONValue? {
    if bytes.first == UInt8(ascii: "{") { return try? JSONValue.parse(bytes, limits: .stored) }
    guard let type = Schema.shared.type(named: kind.type), let envelope = try? Protobuf.open(bytes) else {
      return nil
    }
    return try? Protobuf.decode(bytes[envelope.raw], as: type)
  }
}

extension APIStatus {
  static func invalid(service name: String, _ errors: [FieldError]) -> APIStatus {
    .invalid(kind: StoredForm.service.name.groupKind, name: name, errors: errors)
  }

  /// The store's failure, where a service needs something of it.
  init(_ failure: StoreFailure, _ what: String) {
    self = .internalError("\(what): \(failure)")
  }
}
