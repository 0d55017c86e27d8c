internal import Forwarding
package import HTTP
internal import KubeAccess
package import KubeObject
internal import NIOCore
internal import PKI
internal import Synchronization
internal import TLS
internal import Timing
internal import WebhookClient

/// The connections to the server behind one APIService. A new target or client certificate gets a new instance.
package final class AggregatedServer: Sendable {
  struct Document: Sendable {
    let status: Int
    let tag: String?
    let body: [UInt8]
  }

  private static let maxRequestBytes = ForwardingOptions().maxRequestBytes
  private static let timeout: Int64 = 5

  let target: APIService.Target
  private let client: Result<WebClient, Availability>
  private let environment: Aggregator.Environment
  /// The bodies of the open watches, or nil after `close`.
  private let watches = Mutex<[ObjectIdentifier: WebBody]?>([:])
  private let hasFailed = Atomic(false)

  init(_ target: APIService.Target, identity: TLSIdentity?, environment: Aggregator.Environment) {
    self.target = target
    self.environment = environment
    client = Result {
      var trust: TLSClientContext.Trust = target.skipsVerification ? .anyone : .system
      if !target.caBundle.isEmpty { trust = .caBundle(try Certificate.bundle(pem: target.caBundle)) }
      var options = WebClient.Options(
        tls: try TLSClientContext(
          trust: trust, chain: identity?.chain ?? [], key: identity?.key, serverName: target.service.hostName)
      )
      options.connectTimeout = .seconds(Self.timeout)
      return WebClient(group: environment.group, options: options)
    }.mapError { .failedDiscovery("spec.caBundle cannot be used: \($0)") }
  }

  /// Ends the watches, whose clients resume elsewhere, and lets other requests finish.
  func close() {
    for body in (watches.withLock { $0.take() } ?? [:]).values { body.abandon() }
    disconnect()
  }

  /// Makes the next request use a new connection, because a kept one may lead to a machine that is gone.
  func disconnect() { try? client.get().closeWhenIdle() }

  /// Whether a request has failed since the last call.
  func takeFailure() -> Bool { hasFailed.exchange(false, ordering: .relaxed) }

  // MARK: Requests of clients

  package func respond(to proxied: ProxiedRequest) async throws(APIStatus) -> WebResponse {
    let (request, path) = (proxied.request, try proxied.target())
    guard let client = try? client.get(),
      let address = try? await EndpointResolver(reader: environment.reader).resolve(target.service)
    else { throw .serviceUnavailable("service unavailable") }
    let backend = Backend(secure: true, host: address.host, port: address.port)
    let relay = Relay(client: client, backend: backend)
    let headers = try proxied.headers(for: backend, trusted: environment.requestHeader)
    if Relay.isUpgrade(request) { return try await relay.tunnel(request.method, path, headers: headers) }
    let response: WebClientResponse
    do {
      response = try await relay.send(request, to: path, headers: headers, maxBytes: Self.maxRequestBytes)
    } catch {
      if error.code == 503 { hasFailed.store(true, ordering: .relaxed) }
      throw error
    }
    // The client would follow it with its credentials (CVE-2022-3172).
    guard !(300...399).contains(response.status) || response.headers["location"] == nil else {
      throw APIStatus(
        code: 502, reason: "",
        message: "the backend attempted to redirect this request, which is not permitted")
    }
    var responseHeaders = ForwardedHeaders.ofResponse(response.headers)
    if response.status >= 500 { responseHeaders[Aggregator.failureHeader] = "true" }
    guard proxied.isWatch, response.status == 200 else {
      return Relay.streamed(response, status: response.status, headers: responseHeaders)
    }
    return .stream(status: 200, headers: responseHeaders) {
      try await self.copy(watch: response.body, to: $0)
    }
  }

  private func copy(watch body: WebBody, to writer: any WebWriter) async throws {
    guard watches.withLock({ $0?[ObjectIdentifier(body)] = body }) != nil else { return }
    defer { watches.withLock { $0?[ObjectIdentifier(body)] = nil } }
    while let bytes = try? await body.next() { try await writer.write(bytes) }
  }

  // MARK: Requests of the API server

  /// Gets a JSON document. The timeout covers the connection and the body too.
  func get(
    _ path: String, from backend: Backend, as user: UserInfo, unless tag: String? = nil, maxBytes: Int
  ) async throws(Availability) -> Document {
    let client = try client.get()
    do {
      var headers = try ProxiedRequest.headers(of: user)
      headers["accept"] = "application/json"
      headers["if-none-match"] = tag
      let request = WebClientRequest(host: backend.host, port: backend.port, path: path, headers: headers)
      return try await withTimeout(.seconds(Self.timeout), throwing: WebError.timeout) { () -> Document in
        let response = try await client.send(request)
        let body = try await response.body.collect(upTo: maxBytes)
        return Document(status: response.status, tag: response.headers["etag"], body: body)
      }
    } catch {
      throw .failedDiscovery(
        "failing or missing response from https://\(backend.address)\(path): \(DialFailure.text(error, backend))"
      )
    }
  }
}
