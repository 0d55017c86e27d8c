package import TLS

/// How a member secures the connections of peer URLs with `https`, those of snapshots included.
package struct PeerTLS: Sendable {
  package var server: ServerTLS
  package var client: ClientTLS

  package init(server: ServerTLS, client: ClientTLS) {
    self.server = server
    self.client = client
  }

  static let missing = TLSError("the peer URL is https, but this member has no peer certificate")

  static func require(_ tls: PeerTLS?) throws -> PeerTLS {
    guard let tls else { throw missing }
    return tls
  }
}
