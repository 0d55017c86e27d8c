internal import Bytes
internal import HTTP
internal import KubeClient
package import KubeObject
package import NIOCore
internal import Primitives
internal import Timing

/// Calls webhooks over pooled connections, in HTTP/2 or HTTP/1.1. It retries and follows redirects as client-go
/// does. A call waits on nothing that calls to other servers need.
package final class WebhookClients: Sendable {
  /// A list of converted objects is the largest response.
  package static let defaultResponseLimit = 64 << 20
  private static let maxRetries = 10
  private static let maxRedirects = 10

  private typealias Response = (status: Int, headers: WebHeaders, body: [UInt8])

  private struct Options {
    let limit: Int
    var check: ConnectionCheck?
  }

  package let services: any ServiceResolver
  private let pool: ClientPool

  package init(group: any EventLoopGroup, services: any ServiceResolver) {
    self.services = services
    pool = ClientPool(group: group)
  }

  package func close() { pool.close() }

  /// Posts JSON, and returns the JSON of a response of 200 to 206, or null if it has no body. The timeout covers
  /// the whole call, and the server gets it as the query parameter `timeout`.
  package func post(
    _ endpoint: WebhookEndpoint, _ body: JSONValue, timeout: Duration, limit: Int = defaultResponseLimit,
    check: ConnectionCheck? = nil
  ) async throws(WebhookError) -> JSONValue {
    let (seconds, fraction) = timeout.components
    let query = "timeout=\(seconds + (fraction > 0 ? 1 : 0))s"
    return try await call(
      endpoint.adding(query: query), body.encoded(), timeout, Options(limit: limit, check: check))
  }

  package func get(
    _ endpoint: WebhookEndpoint, timeout: Duration, limit: Int = defaultResponseLimit
  ) async throws(WebhookError) -> JSONValue {
    try await call(endpoint, nil, timeout, Options(limit: limit))
  }

  private func call(
    _ endpoint: WebhookEndpoint, _ body: [UInt8]?, _ timeout: Duration, _ options: Options
  ) async throws(WebhookError) -> JSONValue {
    let response: Response
    let deadline = ContinuousClock.now + timeout
    do {
      response = try await withTimeout(timeout, throwing: WebError.timeout) {
        try await self.retrying(endpoint, body, options, until: deadline)
      }
    } catch {
      let url =
        (endpoint.address.isSecure ? "https://" : "http://") + Self.authority(endpoint) + endpoint.path
      throw WebhookError(
        "\(body == nil ? "Get" : "Post") \(goQuoted(url)): \(Self.reason(error, options.limit))",
        cause: .init(error))
    }
    guard (200...206).contains(response.status) else { throw Self.failure(response.status, response.body) }
    if response.body.isEmpty { return .null }
    do {
      return try JSONValue.parse(response.body, limits: .stored)
    } catch {
      throw WebhookError("the response is not valid JSON: \(error)", status: response.status)
    }
  }

  /// With Retry-After, a server says that it has done nothing, so even a POST can be sent again.
  private func retrying(
    _ endpoint: WebhookEndpoint, _ body: [UInt8]?, _ options: Options, until deadline: ContinuousClock.Instant
  ) async throws -> Response {
    var retries = 0
    while true {
      let response = try await followingRedirects(endpoint, body, options)
      guard response.status == 429 || response.status >= 500, retries < Self.maxRetries,
        let seconds = response.headers["retry-after"].flatMap({ Int32($0) }),
        ContinuousClock.now + .seconds(seconds) < deadline
      else { return response }
      retries += 1
      if seconds > 0 { try await Task.sleep(for: .seconds(seconds)) }
    }
  }

  private func followingRedirects(_ endpoint: WebhookEndpoint, _ body: [UInt8]?, _ options: Options)
    async throws
    -> Response
  {
    var (endpoint, body) = (endpoint, body)
    for _ in 0..<Self.maxRedirects {
      let response = try await exchange(endpoint, body, options)
      guard [301, 302, 303, 307, 308].contains(response.status), let location = response.headers["location"]
      else { return response }
      endpoint = try endpoint.redirected(to: location)
      // RFC 9110 §15.4: only 307 and 308 keep the method.
      if response.status < 307 { body = nil }
    }
    throw WebhookError("stopped after \(Self.maxRedirects) redirects")
  }

  private func exchange(_ endpoint: WebhookEndpoint, _ body: [UInt8]?, _ options: Options) async throws
    -> Response
  {
    let client = try pool.client(for: endpoint)
    let address = endpoint.address
    var request = WebClientRequest(
      method: body == nil ? "GET" : "POST", host: address.host, port: address.port, secure: address.isSecure,
      path: endpoint.path, body: body ?? [])
    if let service = endpoint.service { (request.host, request.port) = try await services.resolve(service) }
    request.headers["host"] = Self.authority(endpoint)
    request.headers["accept"] = "application/json, */*"
    request.headers["accept-encoding"] = "gzip"
    request.headers["user-agent"] = "tern-apiserver"
    if body != nil { request.headers["content-type"] = "application/json" }
    if let token = client.token {
      request.headers["authorization"] = "Bearer \(token.current())"
    } else if let basic = endpoint.config.basic {
      request.headers["authorization"] = "Basic " + Base64.encode("\(basic.user):\(basic.password)".utf8)
    }
    endpoint.config.impersonation?.add(to: &request.headers)
    let checking = options.check.map { check in
      Task { [request] in
        try await Task.sleep(for: check.delay)
        try await client.web.checkConnection(for: request)
        check.onSuccess()
      }
    }
    defer { checking?.cancel() }
    let (response, limit) = (try await client.web.send(request), options.limit)
    do {
      let bytes = try await response.body.collect(upTo: limit)
      let isCompressed = !bytes.isEmpty && response.headers.has("content-encoding", token: "gzip")
      guard let content = isCompressed ? Gzip.expand(bytes, upTo: limit) : bytes else {
        throw WebhookError("the response is not valid gzip, or is larger than \(limit) bytes")
      }
      return (response.status, response.headers, content)
    } catch {
      response.body.abandon()
      throw error
    }
  }

  private static func authority(_ endpoint: WebhookEndpoint) -> String {
    let address = endpoint.address
    let host = HostText.bracketed(address.host)
    return endpoint.service == nil && address.port == 443 ? host : "\(host):\(address.port)"
  }

  private static func reason(_ error: any Error, _ limit: Int) -> String {
    if error is CancellationError { return "context canceled" }
    switch error as? WebError {
    case .timeout: return "context deadline exceeded"
    case .connect(let failure):
      guard let target = failure.target, let text = failure.goText else { return "dial tcp \(failure)" }
      return "dial tcp \(target): \(text)"
    case .tls(let why): return "tls: \(why)"
    case .disconnected, .refused: return "the server closed the connection"
    case .bodyTooLarge: return "the response is larger than \(limit) bytes"
    case .malformed(let why): return "malformed HTTP response: \(why)"
    case .notUpgraded, .serverAbandoned, nil: return "\(error)"
    }
  }

  private static func failure(_ status: Int, _ body: [UInt8]) -> WebhookError {
    let sent = (try? JSONValue.parse(body, limits: .request)).flatMap { APIStatus(json: $0) }
    if let sent, !sent.message.isEmpty { return WebhookError(sent.message, status: status) }
    let text = goQuoted(String(decoding: body.prefix(1024), as: UTF8.self))
    let message =
      switch status {
      case 401: "the server has asked for the client to provide credentials"
      case 404: "the server could not find the requested resource"
      case 503: "the server is currently unable to handle the request"
      case 500...: "an error on the server (\(text)) has prevented the request from succeeding"
      default: "the server responded with the status code \(status): \(text)"
      }
    return WebhookError(message, status: status)
  }
}
