internal import KubeObject
internal import KubeSchema
internal import PKI

/// The form in which a client gets a document of discovery.
struct DiscoveryForm {
  private enum Encoding: String, CaseIterable {
    case json = "application/json"
    case yaml = "application/yaml"
    case protobuf = "application/vnd.kubernetes.protobuf"
  }

  private static let group = "apidiscovery.k8s.io"
  private static let aggregatedKind = "APIGroupDiscoveryList"

  private let encoding: Encoding
  /// The version of the form in which one document tells all; nil for the older form.
  let aggregated: String?

  /// The best that the client takes. Throws 406 where that is nothing.
  /// - mayAggregate: whether the path has the aggregated form too.
  init(_ accepted: AcceptedTypes, mayAggregate: Bool) throws(APIStatus) {
    for choice in accepted.choices {
      for encoding in Encoding.allCases where choice.takes(encoding.rawValue) {
        let asked = ["as", "g", "v"].map { choice.parameters[$0] }
        if asked.allSatisfy({ $0 == nil }) {
          (self.encoding, aggregated) = (encoding, nil)
          return
        }
        if mayAggregate, let version = asked[2], ["v2", "v2beta1"].contains(version),
          asked == [Self.aggregatedKind, Self.group, version]
        {
          (self.encoding, aggregated) = (encoding, version)
          return
        }
      }
    }
    throw .notAcceptable(Encoding.allCases.map(\.rawValue))
  }

  /// Clients tell by it which of the two forms they got.
  var contentType: String {
    guard let aggregated else { return encoding.rawValue }
    return "\(encoding.rawValue);g=\(Self.group);v=\(aggregated);as=\(Self.aggregatedKind)"
  }

  func response(_ document: JSONValue) throws(APIStatus) -> DiscoveryResponse {
    var response = DiscoveryResponse(contentType: contentType, body: try encode(document))
    if aggregated != nil {
      response.tag = "\"\(Hex.encode(SHA256.hash(response.body)).uppercased())\""
      response.cacheControl = "public"
    }
    return response
  }

  private func encode(_ document: JSONValue) throws(APIStatus) -> [UInt8] {
    do {
      switch encoding {
      case .json: return document.encoded() + [UInt8(ascii: "\n")]
      case .yaml: return try YAML.write(document)
      case .protobuf: return try protobuf(document)
      }
    } catch {
      throw .internalError("\(error)")
    }
  }

  private func protobuf(_ document: JSONValue) throws -> [UInt8] {
    let package = aggregated.map { "io.k8s.api.apidiscovery.\($0)." } ?? OpenAPISchemas.meta
    let kind = GroupVersionKind(
      group: aggregated == nil ? "" : Self.group, version: aggregated ?? "v1", kind: document.kind)
    guard let type = Schema.shared.type(named: package + document.kind) else {
      throw CodecError("\(kind) has no protobuf encoding")
    }
    return try Protobuf.envelope(document, kind: kind, type: type)
  }
}
