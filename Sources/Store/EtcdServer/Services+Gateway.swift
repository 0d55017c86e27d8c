import Authentication
import EtcdGateway
import HTTP2
import Keyspace

extension Services {
  /// Returns what serves a client address: these services, and the JSON gateway in front of them.
  func withGateway(_ configuration: EtcdServerConfiguration) -> any CallRouter {
    var limits = Gateway.Limits()
    limits.maxMessageBytes = configuration.transport.maxMessageBytes
    return Gateway(
      self, settings: configuration.gateway, limits: limits,
      authenticatesCommonNames: { [context] in
        context.authenticator.options.acceptsCommonNames && context.keyspace.isAuthEnabled
      },
      runBlocking: { [context] work in context.pools.reads.submit { _ in work() } })
  }
}
