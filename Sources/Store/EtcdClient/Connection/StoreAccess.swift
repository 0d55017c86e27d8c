internal import NIOCore
package import TLS

/// Where a store is, and what a client needs to be let in.
package struct StoreAccess: Sendable {
  package var endpoints: [Endpoint]
  package var tls: ClientTLS?
  package var credentials: Credentials?

  package init(endpoints: [Endpoint], tls: ClientTLS? = nil, credentials: Credentials? = nil) {
    self.endpoints = endpoints
    self.tls = tls
    self.credentials = credentials
  }

  /// The default options, with the certificates and the user.
  package var options: ClientOptions {
    var options = ClientOptions()
    options.tls = tls
    options.credentials = credentials
    // With no other member to turn to, giving up only discards a TLS handshake, and a machine that is short of CPU
    // time would never complete one. This is less than a call's timeout, so that a failure still names its cause.
    if endpoints.count == 1 { options.connectTimeout = .seconds(8) }
    return options
  }

  /// Returns the same access, limited to other endpoints.
  package func to(_ endpoints: [Endpoint]) -> StoreAccess {
    StoreAccess(endpoints: endpoints, tls: tls, credentials: credentials)
  }
}
