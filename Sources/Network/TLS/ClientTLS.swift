internal import COpenSSL
package import Logging
package import NIOCore
internal import PKI

/// The TLS of a gRPC client or of a member that dials its peers. It reloads its files as `ServerTLS` does, and
/// any number of clients and threads may share it.
package final class ClientTLS: Sendable {
  package struct Options: Sendable {
    package var files: TLSFiles
    package var protocols = TLSProtocols()
    package var allowed = AllowedNames()
    /// If false, the connection is encrypted, but anybody may be at the other end.
    package var verifiesServer = true
    /// The name that the server's certificate must have, instead of the host that is connected to.
    package var serverName: String?

    package init(files: TLSFiles = TLSFiles()) { self.files = files }
  }

  private let allowed: AllowedNames
  private let credentials: LiveCredentials<TLSClientContext>
  private let rejections: RejectionLog?

  /// The error names the file that cannot be used, and the cause. Reloads and failed handshakes go to `logger`.
  package init(_ options: Options, logger: Logger? = nil) throws(TLSError) {
    allowed = options.allowed
    rejections = logger.map { .handshakes("cannot establish a TLS connection", logger: $0) }
    credentials = try LiveCredentials(options.files, logger: logger) { identity, cas throws(TLSError) in
      let context = try TLSClientContext(
        trust: options.verifiesServer ? cas.map { .caBundle($0) } ?? .system : .anyone,
        chain: identity?.chain ?? [], key: identity?.key, serverName: options.serverName)
      try options.protocols.apply(to: context.handle)
      let offer = [2] + Array("h2".utf8)
      _ = tern_tls_alpn_offer(context.handle.pointer, offer, offer.count)
      if options.verifiesServer { tern_tls_verify_peer(context.handle.pointer, 0) }
      return context
    }
  }

  /// For a caller that carries the bytes itself.
  package func makeSession(host: String) throws(TLSError) -> TLSSession {
    let (context, revoked) = credentials.current
    return try TLSSession(
      client: context, host: host, policy: CertificatePolicy(allowed: allowed, revoked: revoked))
  }

  /// Adds TLS to a channel without handlers, on its event loop. Later handlers may write at once. They get
  /// `TLSEstablished` as a user event, or a `TLSError`. In TLS 1.3 the server's rejection of this client's
  /// certificate is an error that follows the event.
  package func secure(_ channel: any Channel, host: String) throws {
    let handler = TLSHandler(try makeSession(host: host), isServer: false)
    let remote = "\(host):\(channel.remoteAddress?.port ?? 0)"
    handler.observer = { [self] result in
      switch result {
      case .success(let session):
        if !credentials.track(channel, chain: session.verifiedChain) { channel.close(promise: nil) }
      case .failure(let error):
        rejections?.record(error.reason, remote: remote)
      }
    }
    try channel.pipeline.syncOperations.addHandler(handler)
  }
}
