internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import Strategies

/// What a request's body holds, and what reading it had to say.
struct RequestBody: Sendable {
  var object: JSONValue
  var warnings: [String]
}

/// A body as its media type says: JSON, YAML or protobuf.
enum RequestDecoding {
  enum Media: Sendable {
    case json, yaml, protobuf
  }

  /// Throws 415 for what can't be read here.
  static func media(contentType: String?, hasProtobuf: Bool) throws(APIStatus) -> Media {
    guard let contentType, !contentType.isEmpty, contentType != "application/json" else { return .json }
    if hasProtobuf, contentType == ResponseFormat.Encoding.protobuf.mediaType { return .protobuf }
    let range = MediaRange.list(contentType).first
    switch range.map({ "\($0.type)/\($0.subtype)".lowercased() }) {
    case "application/json"?: return .json
    case "application/yaml"?: return .yaml
    case "application/vnd.kubernetes.protobuf"? where hasProtobuf: return .protobuf
    default:
      throw .unsupportedMediaType(
        "the body of the request was in an unknown format - accepted media types include: application/json, "
          + "application/yaml" + (hasProtobuf ? ", application/vnd.kubernetes.protobuf" : ""))
    }
  }

  /// An object of the resource, in the version of the path, complete with defaults. Throws 400, 413 and 415.
  static func object(
    _ bytes: [UInt8], contentType: String?, served: ServedResource, _ options: WriteOptions
  ) throws(APIStatus) -> RequestBody {
    let isBuiltIn = if case .builtIn = served.shape { true } else { false }
    let media = try media(contentType: contentType, hasProtobuf: isBuiltIn)
    var (object, findings) = try parse(bytes, media, expected: served.kind)
    if !isBuiltIn, GroupVersionKind(of: object) == nil {
      throw .badRequest("Object 'Kind' or 'apiVersion' is missing")
    }
    try BodyCheck.checkKind(object, expected: served.kind)
    // Protobuf too, so that an object is the same in whichever encoding it came.
    let warnings = try BodyCheck.read(&object, served: served, options, parsed: findings)
    try BodyCheck.complete(&object, served: served)
    return RequestBody(object: object, warnings: warnings)
  }

  /// The value, with its kind, and what strict decoding finds in its text.
  static func parse(
    _ bytes: [UInt8], _ media: Media, expected: GroupVersionKind
  ) throws(APIStatus) -> (JSONValue, ParseFindings) {
    do {
      switch media {
      case .json:
        let root = try JSONTape(bytes, limits: .request).root
        let tree = root.tree()
        let object = try objectOnly(tree.value, expected)
        guard !tree.duplicates.isEmpty, let type = Schema.shared.type(of: expected) else {
          return (object, ParseFindings(duplicates: tree.duplicates))
        }
        return ParseFindings.decode(root, as: type)
      case .yaml:
        let document = try YAML.document(bytes)
        return (try objectOnly(document.value, expected), ParseFindings(document))
      case .protobuf:
        let envelope = try Protobuf.open(bytes, likely: expected)
        let kind = envelope.kind.kind.isEmpty ? expected : envelope.kind
        guard let type = Schema.shared.type(of: kind) else {
          throw APIStatus.badRequest(
            "no kind \"\(kind.kind)\" is registered for version \"\(kind.apiVersion)\"")
        }
        var object = try Protobuf.decode(bytes[envelope.raw], as: type)
        object["apiVersion"] = .string(kind.apiVersion)
        object["kind"] = .string(kind.kind)
        return (object, ParseFindings())
      }
    } catch let error as APIStatus {
      throw error
    } catch let error as YAMLError {
      throw .badRequest("the object provided is unrecognized (must be of type \(expected.kind)): \(error)")
    } catch {
      throw .badRequest(
        "\(expected.kind) in version \"\(expected.version)\" cannot be handled as a \(expected.kind): "
          + "couldn't get version/kind; json parse error: \(error)")
    }
  }

  private static func objectOnly(
    _ value: JSONValue, _ expected: GroupVersionKind
  ) throws(APIStatus) -> JSONValue {
    guard value.object != nil else {
      throw .badRequest(
        "\(expected.kind) in version \"\(expected.version)\" cannot be handled as a \(expected.kind): "
          + "couldn't get version/kind; json parse error: json: cannot unmarshal "
          + "\(Self.name(of: value)) into Go value of type struct { APIVersion string "
          + "\"json:\\\"apiVersion,omitempty\\\"\"; Kind string \"json:\\\"kind,omitempty\\\"\" }")
    }
    return value
  }

  private static func name(of value: JSONValue) -> String {
    switch value {
    case .null: "null"
    case .bool: "bool"
    case .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }
}

extension APICall {
  /// An object of another kind than the resource's: options, scales, bindings. nil for an empty body.
  func body(as kind: GroupVersionKind, _ options: WriteOptions) async throws(APIStatus) -> RequestBody? {
    let bytes = try await body()
    if bytes.isEmpty { return nil }
    return try RequestDecoding.object(bytes, contentType: contentType, as: kind, options)
  }
}

extension RequestDecoding {
  /// Decodes a kind that is never stored, such as options or the body of a subresource.
  static func object(
    _ bytes: [UInt8], contentType: String?, as kind: GroupVersionKind, _ options: WriteOptions
  ) throws(APIStatus) -> RequestBody {
    let media = try media(contentType: contentType, hasProtobuf: true)
    var (object, findings) = try parse(bytes, media, expected: kind)
    // DeleteOptions belong to every group, and clients before Kubernetes 1.22 evict with policy/v1beta1.
    let keepsVersion =
      kind.kind == "DeleteOptions" || kind.kind == "Eviction" && object.apiVersion == "policy/v1beta1"
    try BodyCheck.checkKind(
      object, expected: keepsVersion ? GroupVersionKind(apiVersion: object.apiVersion, kind: kind.kind) : kind
    )
    let warnings =
      media == .protobuf ? [] : try BodyCheck.read(&object, as: kind, options, parsed: findings)
    Defaulting.apply(&object, as: kind)
    return RequestBody(object: object, warnings: warnings)
  }
}
