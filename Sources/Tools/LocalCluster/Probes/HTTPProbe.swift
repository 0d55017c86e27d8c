import Configuration
import HTTP
import NIOCore
import NIOPosix
import TLS
import Timing

/// Sends requests that a paused or frozen server cannot hold up for long.
struct HTTPProbe: Sendable {
  struct Response: Sendable {
    var status: Int
    var text: String
  }

  static let defaultTimeout = TimeAmount.seconds(1)

  private let client: WebClient
  private let isSecure: Bool
  private let timeout: TimeAmount

  /// Speaks plain HTTP without `tls`. `timeout` is for the head of a response, and its body gets a second more.
  init(tls: TLSClientContext? = nil, timeout: TimeAmount = defaultTimeout) {
    self.timeout = timeout
    client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: .init(tls: tls))
    isSecure = tls != nil
  }

  func get(_ path: String, from address: Address) async throws -> Response {
    try await send("GET", path, to: address)
  }

  func send(_ method: String, _ path: String, to address: Address) async throws -> Response {
    let request = WebClientRequest(
      method: method, host: address.isWildcard ? "localhost" : address.host, port: address.port,
      secure: isSecure, path: path,
      timeout: timeout)
    // The request's own timeout ends with the response head.
    return try await withTimeout(Duration(timeout) + .seconds(1), throwing: WebError.timeout) {
      let response = try await client.send(request)
      let body = try await response.body.collect(upTo: 8 << 20)
      return Response(status: response.status, text: String(decoding: body, as: UTF8.self))
    }
  }

  func close() { client.close() }
}
