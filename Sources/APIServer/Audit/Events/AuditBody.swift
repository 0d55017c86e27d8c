internal import HTTP
internal import KubeObject
internal import KubeSchema

/// The body of a request or a response, as it was sent.
struct AuditBody: Sendable {
  /// A longer response is left out of its event.
  static let limit = 8 << 20

  var bytes: [UInt8]
  var isGzip = false
  /// Reads the body as the handler does, with defaults.
  var decoder: AuditTrail.Decoder?

  /// Returns nil for a body that is no JSON, YAML or protobuf of a known kind.
  func decoded() -> JSONValue? {
    guard let bytes = isGzip ? Gzip.expand(bytes, upTo: 4 * Self.limit) : bytes else { return nil }
    if let decoder { return decoder(bytes) }
    // A few lines of YAML aliases must not stand for more than a handler would have read.
    let expansion = JSONLimits(
      maxBytes: max(JSONLimits.request.maxBytes, 2 * bytes.count), maxDepth: JSONLimits.stored.maxDepth)
    let value =
      bytes.starts(with: Protobuf.magic)
      ? Self.message(bytes)
      : (try? JSONValue.parse(bytes, limits: .stored)) ?? (try? YAML.parse(bytes, limits: expansion))
    return value?.object == nil && value?.array == nil ? nil : value
  }

  private static func message(_ bytes: [UInt8]) -> JSONValue? {
    guard let envelope = try? Protobuf.open(bytes),
      let type = Schema.shared.type(of: envelope.kind)
        ?? Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1." + envelope.kind.kind),
      var object = try? Protobuf.decode(bytes[envelope.raw], as: type)
    else { return nil }
    object["kind"] = .string(envelope.kind.kind)
    object["apiVersion"] = .string(envelope.kind.apiVersion)
    return object
  }
}
