package import NIOCore
package import Sockets
package import TLS

/// A listening socket that answers HTTP/1.1 GET and HEAD only: metrics, health, version.
package struct PlainHTTPServer: Sendable {
  private let listener: Listener

  package var localAddress: SocketAddress { listener.localAddress }

  /// Listens on `host:port` (port 0: any free one) and answers on the loops of `group`.
  package static func bind(
    host: String, port: Int, group: any EventLoopGroup,
    limit: ConnectionLimit = ConnectionLimit(maximum: 128), tls: ServerTLS? = nil,
    responder: @escaping PlainHTTPResponder
  ) -> EventLoopFuture<PlainHTTPServer> {
    Listener.bind(host: host, port: port, group: group, limit: limit, tls: tls) {
      PlainHTTPHandler(
        responder: responder, slot: limit.slot(of: $0), usesTLS: $0.usesTLS,
        clientCommonName: $0.clientCommonName)
    }.map { PlainHTTPServer(listener: $0) }
  }

  /// Takes no new connections, answers what was asked, and closes what is left at the deadline.
  package func shutdown(within grace: TimeAmount) -> EventLoopFuture<Void> {
    listener.shutdown(within: grace)
  }
}
