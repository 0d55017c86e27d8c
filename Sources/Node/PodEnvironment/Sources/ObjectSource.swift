internal import ComponentHost
internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import NIOCore

/// The API server, as far as pods' environments need it.
protocol ObjectSource: Sendable {
  /// Returns a function that stops the watch.
  func watch(_ subscription: Subscription, report: @escaping @Sendable ([WatchUpdate]) -> Void)
    -> @Sendable () -> Void
  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) async throws(APIStatus) -> Object
  func createToken(_ request: TokenRequest, for account: ObjectKey) async throws(APIStatus) -> TokenRequest
  func create(_ request: PodCertificateRequest) async throws(APIStatus) -> PodCertificateRequest
}

struct APIObjectSource: ObjectSource {
  /// Nil for a kubelet that runs only static pods.
  let client: KubeClient?
  let loop: any EventLoop

  private static let noClient = APIStatus.badRequest("the kubelet runs without an API server")

  func watch(_ subscription: Subscription, report: @escaping @Sendable ([WatchUpdate]) -> Void)
    -> @Sendable () -> Void
  {
    guard let client else {
      report([.disconnected(Self.noClient)])
      return {}
    }
    let watch = ObjectWatch(subscription, client: client, on: loop, report: report)
    return { watch.stop() }
  }

  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) async throws(APIStatus) -> Object {
    Object(try await send("GET", RequestText.path(Object.resource, namespace: key.namespace, name: key.name)))
  }

  func createToken(_ request: TokenRequest, for account: ObjectKey) async throws(APIStatus) -> TokenRequest {
    let path = RequestText.path(
      ServiceAccount.resource, namespace: account.namespace, name: account.name, subresource: "token")
    return TokenRequest(try await send("POST", path, body: Array(request.json.text.utf8)))
  }

  func create(_ request: PodCertificateRequest) async throws(APIStatus) -> PodCertificateRequest {
    let path = RequestText.path(PodCertificateRequest.resource, namespace: request.namespace)
    return PodCertificateRequest(try await send("POST", path, body: Array(request.json.text.utf8)))
  }

  private func send(_ method: String, _ path: String, body: [UInt8] = []) async throws(APIStatus) -> JSONValue
  {
    guard var client else { throw Self.noClient }
    // The request for a token passes admission, where one webhook can take longer.
    if method == "GET" { client.avoidsServerAfter = .seconds(10) }
    return try await client.raw(method, path, body: body).json()
  }
}
