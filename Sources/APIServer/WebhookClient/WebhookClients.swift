internal import Bytes
internal import HTTP
internal import KubeClient
package import KubeObject
package import NIOCore
internal import Timing

/// Calls webhooks over pooled connections, in HTTP/2 or HTTP/1.1. Redirects are not followed. A call waits on
/// nothing that calls to other servers need.
package final class WebhookClients: Sendable {
  /// A list of converted objects is the largest response.
  package static let defaultResponseLimit = 64 << 20

  package let services: any ServiceResolver
  private let pool: ClientPool

  package init(group: any EventLoopGroup, services: any ServiceResolver) {
    self.services = services
    pool = ClientPool(group: group)
  }

  package func close() { pool.close() }

  /// Posts JSON, and returns the JSON of a 2xx response, or null if it has no body. The timeout covers the whole
  /// call, and the server gets it as the query parameter `timeout`.
  package func post(
    _ endpoint: WebhookEndpoint, _ body: JSONValue, timeout: Duration, limit: Int = defaultResponseLimit
  ) async throws(WebhookError) -> JSONValue {
    let (seconds, fraction) = timeout.components
    let query = (endpoint.path.contains("?") ? "&" : "?") + "timeout=\(seconds + (fraction > 0 ? 1 : 0))s"
    return try await call(endpoint, path: endpoint.path + query, body.encoded(), timeout, limit)
  }

  package func get(
    _ endpoint: WebhookEndpoint, timeout: Duration, limit: Int = defaultResponseLimit
  ) async throws(WebhookError) -> JSONValue {
    try await call(endpoint, path: endpoint.path, nil, timeout, limit)
  }

  private func call(
    _ endpoint: WebhookEndpoint, path: String, _ body: [UInt8]?, _ timeout: Duration, _ limit: Int
  ) async throws(WebhookError) -> JSONValue {
    let response: (status: Int, body: [UInt8])
    do {
      response = try await withTimeout(timeout, throwing: WebError.timeout) {
        try await self.exchange(endpoint, path, body, limit)
      }
    } catch {
      let url = (endpoint.address.isSecure ? "https://" : "http://") + Self.authority(endpoint) + path
      throw WebhookError("\(body == nil ? "Get" : "Post") \(goQuoted(url)): \(Self.reason(error, limit))")
    }
    guard (200..<300).contains(response.status) else { throw Self.failure(response.status, response.body) }
    if response.body.isEmpty { return .null }
    do {
      return try JSONValue.parse(response.body, limits: .stored)
    } catch {
      throw WebhookError("the response is not valid JSON: \(error)", status: response.status)
    }
  }

  private func exchange(
    _ endpoint: WebhookEndpoint, _ path: String, _ body: [UInt8]?, _ limit: Int
  ) async throws -> (status: Int, body: [UInt8]) {
    let client = try pool.client(for: endpoint.config)
    let address = endpoint.address
    var request = WebClientRequest(
      method: body == nil ? "GET" : "POST", host: address.host, port: address.port, secure: address.isSecure,
      path: path, body: body ?? [])
    if let service = endpoint.service { (request.host, request.port) = try await services.resolve(service) }
    request.headers["host"] = Self.authority(endpoint)
    request.headers["accept"] = "application/json, */*"
    request.headers["user-agent"] = "tern-apiserver"
    if body != nil { request.headers["content-type"] = "application/json" }
    if let token = client.token {
      request.headers["authorization"] = "Bearer \(token.current())"
    } else if let basic = endpoint.config.basic {
      request.headers["authorization"] = "Basic " + Base64.encode("\(basic.user):\(basic.password)".utf8)
    }
    let response = try await client.web.send(request)
    do {
      return (response.status, try await response.body.collect(upTo: limit))
    } catch {
      response.body.abandon()
      throw error
    }
  }

  private static func authority(_ endpoint: WebhookEndpoint) -> String {
    let address = endpoint.address
    let host = address.host.contains(":") ? "[\(address.host)]" : address.host
    return endpoint.service == nil && address.port == 443 ? host : "\(host):\(address.port)"
  }

  private static func reason(_ error: any Error, _ limit: Int) -> String {
    if error is CancellationError { return "context canceled" }
    switch error as? WebError {
    case .timeout: return "context deadline exceeded"
    case .connect(let why) where why.contains("Connection refused"):
      return "dial tcp \(why.prefix { $0 != " " }) connect: connection refused"
    case .connect(let why): return "dial tcp \(why)"
    case .tls(let why): return "tls: \(why)"
    case .disconnected, .refused: return "the server closed the connection"
    case .bodyTooLarge: return "the response is larger than \(limit) bytes"
    case .malformed(let why): return "malformed HTTP response: \(why)"
    case .notUpgraded, nil: return "\(error)"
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
