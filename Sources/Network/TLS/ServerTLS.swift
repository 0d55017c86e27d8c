internal import COpenSSL
internal import Host
package import Logging
package import NIOCore
internal import PKI
internal import Synchronization

/// The TLS of a listener that verifies its clients in the handshake. It reloads its files by itself, which
/// affects only later connections, except that revoking a certificate closes those that use it.
package final class ServerTLS: Sendable {
  package enum ClientCertificates: Sendable {
    case ignored
    /// A client need not have a certificate, but one that it sends must be acceptable.
    case optional
    case required
  }

  package struct Options: Sendable {
    package var files: TLSFiles
    package var protocols = TLSProtocols()
    /// Allowed names imply `required`.
    package var clientCertificates: ClientCertificates
    package var allowed = AllowedNames()
    /// Whether a client's certificate must name the address that the client connects from.
    package var checksAddress = false
    /// Whether a client's certificate must be good for a server too. Where one CA issues the certificates of
    /// members and of users, this keeps users off the peer port.
    package var requiresServerUsage = false
    /// Whether connections without TLS are served too, while a cluster moves to TLS.
    package var acceptsPlain = false
    package var handshakeTimeout = TimeAmount.seconds(10)
    /// Bounds the CPU time that strangers can take from the listener's event loops: see `HandshakeBudget`.
    package var maxHandshakesPerSecond = Int.max

    /// As in etcd, naming a CA requires client certificates.
    package init(files: TLSFiles) {
      self.files = files
      clientCertificates = files.ca == nil ? .ignored : .required
    }
  }

  package let options: Options
  let credentials: LiveCredentials<TLSContextHandle>
  private let rejections: RejectionLog
  private let handshakes: Mutex<HandshakeBudget>

  /// The error names the file that cannot be used, and the cause.
  package init(_ options: Options, logger: Logger) throws(TLSError) {
    self.options = options
    handshakes = Mutex(HandshakeBudget(rate: options.maxHandshakesPerSecond))
    rejections = .handshakes("rejected a connection", logger: logger)
    credentials = try LiveCredentials(options.files, logger: logger) { identity, cas throws(TLSError) in
      try Self.makeContext(identity, cas, options)
    }
  }

  /// When the certificate in use expires, in seconds since 1970.
  package var certificateExpiry: Int64? { credentials.certificateExpiry }

  /// Secures a channel that was just accepted, on its event loop. `serve` adds the handlers of the connection
  /// once the client is accepted; they then see the channel become active. If it throws, the channel is closed.
  package func accept(_ channel: any Channel, then serve: @escaping () throws -> Void) throws {
    try channel.pipeline.syncOperations.addHandler(TLSAdmission(self, serve: serve))
  }

  /// Keeps strangers from using up the handshakes of an address at which a client has identified itself.
  package func reserveHandshakes(for address: String) {
    handshakes.withLock { $0.trust(address) }
  }

  func makeSession(for address: String) throws(TLSError) -> TLSSession {
    let now = Clocks.monotonicNanoseconds() / 1_000_000_000
    guard handshakes.withLock({ $0.admit(address, second: now) }) else {
      throw TLSError("too many handshakes in one second")
    }
    let (context, revoked) = credentials.current
    return try TLSSession(
      context, isServer: true,
      policy: CertificatePolicy(
        allowed: options.allowed, revoked: revoked, requiresServerUsage: options.requiresServerUsage))
  }

  func log(_ reason: String, from remote: String) { rejections.record(reason, remote: remote) }

  private static func makeContext(
    _ identity: TLSIdentity?, _ cas: [Certificate]?, _ options: Options
  ) throws(TLSError) -> TLSContextHandle {
    guard let identity else { throw TLSError("a server needs a certificate and its key") }
    guard let context = TLSContextHandle(isServer: true) else {
      throw TLSError("cannot create a TLS context")
    }
    do {
      try context.use(identity.chain, identity.key)
    } catch {
      throw TLSError("\(options.files.certificate ?? ""): \(error.reason)")
    }
    try options.protocols.apply(to: context)
    // gRPC clients offer only HTTP/2. Those that offer both, such as curl, want the plain HTTP routes.
    tern_tls_alpn_accept(context.pointer, Int32(TERN_ALPN_HTTP1_FIRST))
    let mode = options.allowed.isEmpty ? options.clientCertificates : .required
    guard mode != .ignored else { return context }
    // The public CAs of the operating system would let in everybody who owns a domain.
    guard let cas else { throw TLSError("client certificates cannot be verified without a CA file") }
    guard Certificate.withPointers(cas, { tern_tls_trust(context.pointer, $0, $0.count, 0) }) == 1 else {
      throw TLSError("\(options.files.ca ?? ""): the CA bundle cannot be used")
    }
    tern_tls_verify_peer(context.pointer, mode == .required ? 1 : 0)
    return context
  }
}
