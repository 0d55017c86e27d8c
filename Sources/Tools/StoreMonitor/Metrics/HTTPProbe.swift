import HTTP
package import NIOCore
import NIOPosix
package import StoreConfiguration
package import TLS
import Timing

/// Sends requests that a paused or frozen server cannot hold up for long.
package struct HTTPProbe: Sendable {
  package struct Response: Sendable {
    package var status: Int
    package var text: String
  }

  package static let defaultTimeout = TimeAmount.seconds(1)

  private let client: WebClient
  private let isSecure: Bool
  private let timeout: TimeAmount

  /// Speaks plain HTTP without `tls`. `timeout` is for the head of a response, and its body gets a second more.
  package init(tls: TLSClientContext? = nil, timeout: TimeAmount = defaultTimeout) {
    self.timeout = timeout
    client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: .init(tls: tls))
    isSecure = tls != nil
  }

  package func get(_ path: String, from address: Address) async throws -> Response {
    try await send("GET", path, to: address)
  }

  package func send(_ method: String, _ path: String, to address: Address) async throws -> Response {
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

  package func close() { client.close() }
}
