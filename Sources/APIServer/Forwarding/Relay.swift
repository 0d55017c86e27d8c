package import HTTP
package import KubeObject
internal import RemoteCommand

/// Carries a client's request to a backend, and the response back.
package struct Relay: Sendable {
  private let client: WebClient
  private let backend: Backend

  package init(client: WebClient, backend: Backend) {
    self.client = client
    self.backend = backend
  }

  package static func isUpgrade(_ request: WebRequest) -> Bool {
    request.version == .http1 && request.headers["upgrade"] != nil
      && request.headers.has("connection", token: "upgrade")
  }

  /// Sends the request's method and body. `target` is the path with its query.
  package func send(
    _ request: WebRequest, to target: String, headers: WebHeaders, maxBytes: Int
  ) async throws(APIStatus) -> WebClientResponse {
    var outbound = outbound(request.method, target, headers)
    do {
      outbound.body = try await request.body.collect(upTo: maxBytes)
    } catch is UploadBudget.Exceeded {
      throw .tooManyRequests("Too many uploads are under way, please try again later.", retryAfter: 1)
    } catch WebError.bodyTooLarge {
      throw .requestEntityTooLarge("limit is \(maxBytes)")
    } catch {
      throw .badRequest("failed to read the request body")
    }
    do {
      return try await client.send(outbound)
    } catch {
      throw .serviceUnavailable("error trying to reach service: \(DialFailure.text(error, backend))")
    }
  }

  /// Both ends agree on a protocol, and only bytes pass through here.
  package func tunnel(_ method: String, _ target: String, headers: WebHeaders) async throws(APIStatus)
    -> WebResponse
  {
    try await tunnel(method, target, headers: headers, translation: nil)
  }

  func tunnel(
    _ method: String, _ target: String, headers: WebHeaders, translation: StreamTranslation?
  ) async throws(APIStatus) -> WebResponse {
    var outbound = outbound(method, target, headers)
    translation?.rewrite(&outbound)
    let upgrade: (response: WebClientResponse, tunnel: WebTunnel?)
    do {
      upgrade = try await client.tunnel(outbound)
    } catch {
      throw .unspecified("error dialing backend: \(DialFailure.text(error, backend))")
    }
    let response = upgrade.response
    if let other = upgrade.tunnel {
      if let translation { return await translation.response(server: other, headers: response.headers) }
      return .tunnel(status: 101, headers: response.headers) { await $0.join(other) }
    }
    guard response.status >= 400 else {
      throw .unspecified("invalid upgrade response: status code \(response.status)")
    }
    return Self.streamed(
      response, status: response.status, headers: ForwardedHeaders.ofResponse(response.headers))
  }

  /// Passes on each piece of the body as it comes.
  package static func streamed(_ response: WebClientResponse, status: Int, headers: WebHeaders) -> WebResponse
  {
    if status == 204 || status == 304 { return .full(status: status, headers: headers, body: []) }
    let body = response.body
    return .stream(status: status, headers: headers) { writer in
      while let bytes = try await body.next() { try await writer.write(bytes) }
    }
  }

  private func outbound(_ method: String, _ target: String, _ headers: WebHeaders) -> WebClientRequest {
    WebClientRequest(
      method: method, host: backend.host, port: backend.port, secure: backend.secure, path: target,
      headers: headers)
  }
}
