package import ControllerRuntime
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

extension KubeClient {
  /// Sends a request, and counts it in the metrics of the process.
  package func perform(_ request: APIRequest) async -> APIResponse {
    await perform(request, decodesResponse: true)
  }

  /// - decodesResponse: if false, a success has an empty object.
  func perform(_ request: APIRequest, decodesResponse: Bool) async -> APIResponse {
    do throws(APIStatus) {
      let call = HTTPForm(request)
      let body = try await counting(call.method) { () async throws(APIStatus) -> (Int, JSONValue) in
        if case .discovery = request.verb { return (200, .array(try await discoveryDocuments())) }
        let response = try await raw(
          call.method, call.path, query: call.query, body: call.body?.encoded() ?? [],
          contentType: call.contentType, accept: call.accept)
        return (response.status, decodesResponse ? try Self.decode(response, to: request) : [:])
      }
      return .success(body)
    } catch {
      return .failure(error)
    }
  }

  private static func decode(_ response: RawResponse, to request: APIRequest) throws(APIStatus) -> JSONValue {
    guard case .list = request.verb else {
      if request.onlyMetadata, case .deleteCollection = request.verb { return [:] }
      return try ObjectDecoder(request.onlyMetadata ? .metadata : .everything).object(response.body)
    }
    var decoder = ObjectDecoder()
    let page = try decoder.page(response.body)
    var metadata: JSONValue = ["resourceVersion": .string(page.resourceVersion)]
    if !page.continuation.isEmpty { metadata["continue"] = .string(page.continuation) }
    return ["kind": "List", "metadata": metadata, "items": .array(page.objects.map(\.json))]
  }
}

/// How an `APIRequest` is said in HTTP.
struct HTTPForm {
  private static let protobufOrJSON = ObjectDecoder.protobufType + ",application/json"

  var method = "GET"
  var path: String
  var query: [(name: String, value: String)] = []
  var body: JSONValue?
  var contentType = "application/json"
  var accept = "application/json"

  init(_ request: APIRequest) {
    path = RequestText.path(
      request.resource, namespace: request.namespace, name: request.name, subresource: request.subresource)
    body = request.body
    switch request.verb {
    case .get, .discovery: accept = ObjectDecoder.jsonType(onlyMetadata: request.onlyMetadata)
    case .list(let options):
      query = options.query
      accept = ObjectDecoder.jsonType(
        onlyMetadata: request.onlyMetadata || options.onlyMetadata, isList: true)
    case .create: method = "POST"
    case .update: method = "PUT"
    case .patch(let type, _): (method, contentType) = ("PATCH", type.rawValue)
    case .delete(let options): (method, body) = ("DELETE", options.json)
    case .deleteCollection(let selection, let options):
      (method, query, body) = ("DELETE", selection.query, options.json)
    }
    // The server has the object in protobuf already.
    if request.isWrite, Schema.shared.resource(request.resource) != nil { accept = Self.protobufOrJSON }
    query += request.parameters.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
