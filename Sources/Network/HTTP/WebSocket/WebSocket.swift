internal import Bytes
internal import COpenSSL

/// A client's request for a WebSocket (RFC 6455).
package struct WebSocket: Sendable {
  package enum Message: Sendable {
    case text([UInt8])
    case binary([UInt8])
  }

  /// Subprotocols, in the client's order.
  package let protocols: [String]
  private let key: String

  /// nil for a request that is no opening handshake (§4.2.1).
  package init?(_ request: WebRequest) {
    let headers = request.headers
    guard request.version == .http1, request.method == "GET", headers.has("upgrade", token: "websocket"),
      headers.has("connection", token: "upgrade"), let key = headers["sec-websocket-key"]
    else { return nil }
    self.key = key
    protocols = headers.all("sec-websocket-protocol").flatMap { list in
      list.split(separator: ",").map { $0.trimmingBlanks() }
    }
  }

  /// Completes the handshake and runs `session`. The close frame says whether it has thrown.
  package func accept(
    protocol chosen: String?, _ session: @escaping @Sendable (WebSocketConnection) async throws -> Void
  ) -> WebResponse {
    var headers: WebHeaders = [
      "upgrade": "websocket", "connection": "Upgrade", "sec-websocket-accept": proof,
    ]
    headers["sec-websocket-protocol"] = chosen
    return .tunnel(status: 101, headers: headers) { tunnel in
      let isWell = (try? await session(WebSocketConnection(tunnel: tunnel))) != nil
      try await tunnel.write(WebSocketFrame.closing(isWell: isWell))
    }
  }

  /// Sends a streamed response as messages: `first`, then those that `messages` makes of each write. The client's
  /// messages are dropped. Other responses, such as errors, stay what they are.
  package func carry(
    _ response: WebResponse, protocol chosen: String?, first: Message? = nil,
    _ messages: @escaping @Sendable ([UInt8]) -> [Message]
  ) -> WebResponse {
    guard case .stream(200, _, let produce) = response else { return response }
    return accept(protocol: chosen) { connection in
      if let first { try? await connection.send([first]) }
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await produce(MessageWriter(connection: connection, messages: messages)) }
        group.addTask { try await connection.receive { _ in } }
        defer { group.cancelAll() }
        try await group.next()
      }
    }
  }

  /// §4.2.2.
  private var proof: String {
    let text = Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)
    var digest = [UInt8](repeating: 0, count: 20)
    tern_sha1(text, text.count, &digest)
    return Base64.encode(digest)
  }

  private struct MessageWriter: WebWriter {
    let connection: WebSocketConnection
    let messages: @Sendable ([UInt8]) -> [Message]

    func write(_ bytes: [UInt8]) async throws { try await connection.send(messages(bytes)) }
  }
}
