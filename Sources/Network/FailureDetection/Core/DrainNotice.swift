import NIOCore

/// A datagram by which a balancer asks a server to drain one connection, or the server's response.
///
/// A balancer cannot read the connections that it carries, so only the server can end one without failing a request.
/// The notice has the layout and the port of a `Ping`, with kinds that servers before 0.4.0 ignore.
package struct DrainNotice: Hashable, Sendable {
  package enum Kind: UInt8, Sendable {
    case request = 4
    /// The connection drains, and a request on it still waits for its response.
    case busy = 5
    /// The connection drains, and has at most streams such as `exec`, which may last for ever.
    case idle = 6
  }

  /// Names the connection by bytes of its TLS handshake. Whoever can see those can also reset the connection.
  var token: UInt64
  var kind: Kind

  var encoded: ByteBuffer { Ping.encode(kind: kind.rawValue, pace: 0, token: token) }
}

extension DrainNotice {
  init?(decoding datagram: ByteBuffer) {
    guard let fields = Ping.decode(datagram), let kind = Kind(rawValue: fields.kind) else { return nil }
    self.init(token: fields.token, kind: kind)
  }
}
