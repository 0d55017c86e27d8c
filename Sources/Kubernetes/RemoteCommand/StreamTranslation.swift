package import HTTP

/// A WebSocket request in a protocol that container runtimes don't speak, and that reaches them as SPDY (KEP-4006).
/// Either the API server or the kubelet translates. All other upgrades are relayed as bytes.
package struct StreamTranslation: Sendable {
  private enum Kind {
    case command(StreamOptions)
    case tunnel
  }

  /// What a Node lists in `status.declaredFeatures` if its kubelet translates.
  package static let nodeFeature = "ExtendWebSocketsToKubelet"

  private static let commandProtocol = "v5.channel.k8s.io"
  private static let tunnelPrefix = "SPDY/3.1+"
  private static let versionHeader = "x-stream-protocol-version"

  private let socket: WebSocket
  private let kind: Kind
  /// The protocols to offer to the server.
  private let versions: [String]

  /// For `exec` and `attach`. Returns nil unless the client offers WebSocket v5.
  package init?(command request: WebRequest, options: StreamOptions) {
    guard let socket = WebSocket(request), socket.protocols.contains(Self.commandProtocol) else { return nil }
    self.socket = socket
    kind = .command(options)
    // SPDY can close a stream by itself, so v4 lacks nothing there.
    versions = ["v4.channel.k8s.io"]
  }

  /// For port forwarding. Returns nil unless the client offers to tunnel SPDY through a WebSocket.
  package init?(portForward request: WebRequest) {
    guard let socket = WebSocket(request) else { return nil }
    self.socket = socket
    kind = .tunnel
    versions = socket.protocols.filter { $0.hasPrefix(Self.tunnelPrefix) && $0.hasSuffix(".k8s.io") }
      .map { String($0.dropFirst(Self.tunnelPrefix.count)) }
    if versions.isEmpty { return nil }
  }

  /// Turns the client's request, as it would be relayed, into the SPDY request for the server.
  package func rewrite(_ request: inout WebClientRequest) {
    request.method = "POST"
    for (name, _) in request.headers.fields where name.hasPrefix("sec-websocket-") {
      request.headers[name] = nil
    }
    request.headers["connection"] = "Upgrade"
    request.headers["upgrade"] = "SPDY/3.1"
    request.headers[Self.versionHeader] = nil
    for version in versions { request.headers.add(Self.versionHeader, version) }
  }

  /// Returns the response for the client, once the server has switched protocols with these headers.
  package func response(server: WebTunnel, headers: WebHeaders) async -> WebResponse {
    guard let version = headers[Self.versionHeader], versions.contains(version) else {
      await server.close()
      let text = "unable to upgrade: the server speaks none of \(versions.joined(separator: ", "))"
      return .full(
        status: 502, headers: ["content-type": "text/plain; charset=utf-8"], body: Array(text.utf8))
    }
    let chosen = if case .command = kind { Self.commandProtocol } else { Self.tunnelPrefix + version }
    return socket.accept(protocol: chosen) { [kind] client in
      do {
        switch kind {
        case .command(let options):
          try await CommandSession(client: client, server: server, options: options).run()
        case .tunnel:
          try await Self.unwrap(client, to: server)
        }
        await server.close()
      } catch {
        await server.close()
        throw error
      }
    }
  }

  /// The client's messages are the bytes of a SPDY connection, cut anywhere.
  private static func unwrap(_ client: WebSocketConnection, to server: WebTunnel) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        try await client.receive { fragments in
          var bytes: [UInt8] = []
          for fragment in fragments { bytes += fragment.bytes }
          // If the server is gone, the other task ends the session once it has passed on the last bytes.
          try? await server.write(bytes)
        }
      }
      group.addTask {
        while let bytes = try await server.read() { try await client.send([.binary(bytes)]) }
      }
      defer { group.cancelAll() }
      try await group.next()
    }
  }
}
