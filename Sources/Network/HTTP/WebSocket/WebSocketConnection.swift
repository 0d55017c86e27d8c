/// The server's end of an open WebSocket. One task may receive while others send.
package struct WebSocketConnection: Sendable {
  /// A part of a text or binary message. Only a message's last part can be empty.
  package struct Fragment: Equatable, Sendable {
    package var bytes: [UInt8]
    package var endsMessage: Bool

    package init(bytes: [UInt8], endsMessage: Bool) {
      self.bytes = bytes
      self.endsMessage = endsMessage
    }
  }

  let tunnel: WebTunnel

  /// Returns when there is room for more.
  package func send(_ messages: [WebSocket.Message]) async throws {
    var bytes: [UInt8] = []
    for message in messages { bytes += WebSocketFrame.of(message) }
    try await tunnel.write(bytes)
  }

  /// Passes on the client's messages and responds to its pings, until it closes. Nothing is read while `onData`
  /// runs, so a slow consumer holds the client back. Throws if the client violates the protocol.
  package func receive(
    onPing: () async -> Void = {}, onData: ([Fragment]) async throws -> Void
  ) async throws {
    var reader = WebSocketReader()
    while let bytes = try await tunnel.read() {
      var fragments: [Fragment] = []
      let controls = try reader.read(bytes) { fragments.append($0) }
      if !fragments.isEmpty { try await onData(fragments) }
      for control in controls {
        guard case .ping(let payload) = control else { return }
        try await tunnel.write(WebSocketFrame.pong(payload))
        await onPing()
      }
    }
  }
}
