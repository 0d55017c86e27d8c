internal import KubeObject
internal import KubeSchema
internal import Registry

/// Objects that are made for an answer, in the encoding that the client takes.
enum ResponseEncoding {
  static func encode(_ object: JSONValue, _ format: ResponseFormat) throws(APIStatus) -> [UInt8] {
    switch format.encoding {
    case .json: return format.isPretty ? object.pretty() : object.encoded() + [0x0A]
    case .yaml:
      do {
        return try YAML.write(object)
      } catch {
        throw .internalError(error.message)
      }
    case .protobuf:
      guard let kind = GroupVersionKind(of: object),
        let type = Schema.shared.type(of: kind) ?? Schema.shared.type(named: metaName(kind.kind))
      else {
        throw .notAcceptable(["application/json", "application/yaml"])
      }
      do {
        return try Protobuf.envelope(object, kind: kind, type: type)
      } catch {
        throw .internalError("unable to encode an object: \(error)")
      }
    }
  }

  private static func metaName(_ kind: String) -> String { "io.k8s.apimachinery.pkg.apis.meta.v1." + kind }

  /// A Status, as JSON for those who take nothing that it can be written in.
  static func status(_ status: APIStatus, _ format: ResponseFormat?) -> (contentType: String, body: [UInt8]) {
    var format = format ?? ResponseFormat(encoding: .json)
    format.shape = .object
    if let body = try? encode(status.json, format) { return (format.contentType(stream: false), body) }
    return ("application/json", status.json.encoded())
  }
}
