package import HTTP2
internal import MemberHealth
package import NIOCore
package import TLS

package struct ClientOptions: Sendable {
  package var strategy = Balancer.Strategy.roundRobin
  /// The endpoint that is taken first, by its place in the list.
  package var firstEndpoint = 0
  package var retries = RetryPolicy()
  /// A call's time over all its tries; nil: no bound.
  package var timeout: TimeAmount? = .seconds(10)
  /// How long after `timeout` a try that is under way may still succeed. A member that is dead ends it sooner, by the
  /// keepalive.
  package var gracePeriod: TimeAmount = .zero
  /// Tells the member the timeout, so that it drops what nobody waits for any more.
  package var tellsTimeout = true
  package var connectTimeout: TimeAmount = .seconds(2)
  /// Sends `hasleader: true` with unary calls too: members that know no leader refuse them at once instead of
  /// holding them. Watches and leases always send it.
  package var requiresLeader = false
  /// Where jitter comes from.
  package var seed: UInt64 = 1
  package var limits: ClientLimits
  /// For all endpoints but those with `http://`. Without it, `https://` trusts the CAs of the operating system.
  package var tls: ClientTLS?
  package var credentials: Credentials?
  /// Hears of problems that fail no call, for a log. It is called on the client's loop.
  package var warn: (@Sendable (String) -> Void)?

  package init() {
    limits = ClientLimits()
    limits.userAgent = Readiness.awareUserAgent
    // An etcd closes connections that ping more often than every five seconds.
    limits.keepaliveInterval = .seconds(6)
    limits.keepaliveTimeout = .seconds(3)
  }

  /// Opens one connection with these options' TLS, limits and timeout. It does not authenticate.
  package func connect(
    to endpoint: Endpoint, on eventLoop: any EventLoop, extraHandshakeTime: TimeAmount = .zero
  ) -> EventLoopFuture<GRPCClientConnection> {
    let usesTLS = endpoint.usesTLS ?? (tls != nil)
    do {
      return GRPCClientConnector.connect(
        host: endpoint.host, port: endpoint.port, on: eventLoop, timeout: connectTimeout,
        extraHandshakeTime: extraHandshakeTime, limits: limits,
        tls: usesTLS ? try tls ?? Self.systemTLS.get() : nil)
    } catch {
      return eventLoop.makeFailedFuture(GRPCStatus(.failedPrecondition, "\(error)", isUnprocessed: true))
    }
  }

  private static let systemTLS = Result { try ClientTLS(ClientTLS.Options()) }
}
