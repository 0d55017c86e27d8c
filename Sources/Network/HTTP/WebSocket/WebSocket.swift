internal import Bytes
internal import COpenSSL

/// A client's wish for a WebSocket (RFC 6455), for answers that only go one way: of what the client sends, pings
/// and the closing are heeded and the rest is dropped.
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

  /// A streamed answer as messages: `first`, then those that `messages` makes of each write. Other answers, as
  /// refusals, stay what they are.
  package func carry(
    _ response: WebResponse, protocol chosen: String?, first: Message? = nil,
    _ messages: @escaping @Sendable ([UInt8]) -> [Message]
  ) -> WebResponse {
    guard case .stream(200, _, let produce) = response else { return response }
    var headers: WebHeaders = [
      "upgrade": "websocket", "connection": "Upgrade", "sec-websocket-accept": proof,
    ]
    headers["sec-websocket-protocol"] = chosen
    return .tunnel(status: 101, headers: headers) { tunnel in
      if let first { try? await tunnel.write(WebSocketFrame.of(first)) }
      let isWell = await withTaskGroup(of: Bool.self) { group in
        group.addTask { (try? await produce(MessageWriter(tunnel: tunnel, messages: messages))) != nil }
        group.addTask { (try? await Self.listen(tunnel)) != nil }
        defer { group.cancelAll() }
        return await group.next() ?? false
      }
      try await tunnel.write(WebSocketFrame.closing(isWell: isWell))
    }
  }

  /// §4.2.2.
  private var proof: String {
    let text = Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)
    var digest = [UInt8](repeating: 0, count: 20)
    tern_sha1(text, text.count, &digest)
    return Base64.encode(digest)
  }

  /// Until the client closes. Throws when it breaks the protocol.
  private static func listen(_ tunnel: WebTunnel) async throws {
    var reader = WebSocketReader()
    while let bytes = try await tunnel.read() {
      for control in try reader.read(bytes) {
        guard case .ping(let payload) = control else { return }
        try await tunnel.write(WebSocketFrame.pong(payload))
      }
    }
  }

  private struct MessageWriter: WebWriter {
    let tunnel: WebTunnel
    let messages: @Sendable ([UInt8]) -> [Message]

    func write(_ bytes: [UInt8]) async throws {
      try await tunnel.write(messages(bytes).flatMap(WebSocketFrame.of))
    }
  }
}
