internal import Glibc
internal import NIOCore
package import NIOPosix

extension ServerBootstrap {
  /// Ends a quiet TCP connection 150 s after its client's machine has vanished, as Go's listeners do. The kernel's
  /// own default is over two hours, and a watch over HTTP/1.1 has no pings. A Unix socket refuses these options.
  package func withTCPKeepalive() -> ServerBootstrap {
    childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 15)
      .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: 15)
      .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 9)
  }
}
