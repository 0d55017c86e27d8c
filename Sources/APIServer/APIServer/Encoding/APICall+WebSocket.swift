internal import Bytes
internal import Forwarding
internal import HTTP

/// Watches and logs for those who ask for them by WebSocket, as browsers do; others get them as they are.
extension APICall {
  /// Each event is a message, without the framing that it has in a stream.
  func carried(watch response: WebResponse) -> WebResponse {
    guard let socket = WebSocket(request), case .stream(_, let headers, _) = response else { return response }
    let isBinary = headers["content-type"]?.hasPrefix(ResponseFormat.Encoding.protobuf.mediaType) ?? false
    // A browser that offers protocols takes no answer that names none.
    let chosen = socket.protocols.first { !$0.hasPrefix(ForwardedHeaders.bearerProtocol) }
    return socket.carry(response, protocol: chosen) { events in
      isBinary
        ? Self.unframed(events).map { .binary($0) } : events.split(separator: 0x0A).map { .text($0 + [0x0A]) }
    }
  }

  /// Upstream's two protocols; an empty message says that the log is open.
  func carried(log response: WebResponse) -> WebResponse {
    guard let socket = WebSocket(request) else { return response }
    let chosen = socket.protocols.first { $0 == "binary.k8s.io" || $0 == "base64.binary.k8s.io" }
    guard chosen == "base64.binary.k8s.io" else {
      return socket.carry(response, protocol: chosen, first: .binary([])) { [.binary($0)] }
    }
    return socket.carry(response, protocol: chosen, first: .text([])) {
      [.text(Array(Base64.encode($0).utf8))]
    }
  }

  private static func unframed(_ events: [UInt8]) -> [[UInt8]] {
    var rest = events[...]
    var found: [[UInt8]] = []
    while !rest.isEmpty {
      let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      found.append(Array(rest.dropFirst(4).prefix(length)))
      rest = rest.dropFirst(4 + length)
    }
    return found
  }
}
