internal import COpenSSL
package import NIOCore
internal import PKI

/// One TLS connection without I/O: bytes from the network go in, and bytes for it gather in `outbound`. It is
/// used by one thread at a time, and not again after it has thrown, except to send the alert in `outbound`.
package final class TLSSession {
  /// The plaintext of a full record (RFC 8446, 5.1).
  static let recordBytes = 16_384

  package private(set) var isEstablished = false
  /// The peer has sent close_notify.
  package private(set) var isClosedByPeer = false
  /// The peer's verified chain, with the leaf last. It is empty without a policy.
  private(set) var verifiedChain: [Certificate] = []

  /// OpenSSL needs this object's address, so it is set at the end of `init`.
  private var tls: OpaquePointer?
  private let policy: CertificatePolicy?
  /// Why the peer's certificate was refused.
  private var objection: String?
  private var firstByte: UInt8?
  /// What OpenSSL has not read yet, during `receive`.
  private var input = UnsafeRawBufferPointer(start: nil, count: 0)
  private var outbound: ByteBuffer?

  init(_ context: TLSContextHandle, isServer: Bool, policy: CertificatePolicy? = nil) throws(TLSError) {
    self.policy = policy
    let owner = tern_tls_owner(
      owner: Unmanaged.passUnretained(self).toOpaque(),
      read: { TLSSession.owner($0).copyInput(to: $1, capacity: $2) },
      write: { TLSSession.owner($0).appendOutput(UnsafeRawBufferPointer(start: $1, count: $2)) },
      check: { TLSSession.owner($0).check($1, depth: $2, problem: $3.map(String.init(cString:))) })
    tls = tern_tls_new(context.pointer, isServer ? 1 : 0, owner)
    guard tls != nil else { throw TLSError("out of memory") }
  }

  /// Creates the client side of a connection to `host`, a name or an IP address.
  convenience init(
    client context: TLSClientContext, host: String, onlyHTTP1: Bool = false, policy: CertificatePolicy? = nil
  ) throws(TLSError) {
    try self.init(context.handle, isServer: false, policy: policy)
    if onlyHTTP1 { _ = tern_tls_offer_http1(tls) }
    let name = context.serverName ?? host
    let isIP = (try? SocketAddress(ipAddress: name, port: 0)) != nil
    guard !name.utf8.contains(0), tern_tls_set_host(tls, name, isIP ? 1 : 0, context.verifies ? 1 : 0) == 1
    else { throw TLSError("\(name) cannot be verified") }
  }

  deinit {
    tern_tls_free(tls)
  }

  /// Returns what is to be sent to the peer, once.
  package func takeOutbound() -> ByteBuffer? { outbound.take() }

  /// Takes the handshake as far as it can go. A client calls this to begin.
  package func handshake() throws(TLSError) {
    switch Int(tern_tls_handshake(tls)) {
    case TERN_TLS_DONE: isEstablished = true
    case TERN_TLS_WANT: break
    case TERN_TLS_CLOSED: throw interruption
    default: throw failure
    }
  }

  /// Consumes all of `bytes`, and appends the plaintext of the records that they complete.
  package func receive(_ bytes: ByteBuffer, into plaintext: inout ByteBuffer) throws(TLSError) {
    if firstByte == nil { firstByte = bytes.readableBytesView.first }
    let result: Result<Void, TLSError> = bytes.withUnsafeReadableBytes { bytes in
      input = bytes
      defer { input = UnsafeRawBufferPointer(start: nil, count: 0) }
      return Result { () throws(TLSError) in
        if !isEstablished { try handshake() }
        if isEstablished { try decrypt(into: &plaintext) }
      }
    }
    try result.get()
  }

  private func decrypt(into plaintext: inout ByteBuffer) throws(TLSError) {
    var outcome = TERN_TLS_DONE
    while outcome == TERN_TLS_DONE {
      // A record that began in earlier bytes may need more room than this, and then takes another round.
      plaintext.writeWithUnsafeMutableBytes(minimumWritableBytes: max(input.count, 1)) { space in
        var count = 0
        outcome = Int(tern_tls_read(tls, space.baseAddress, space.count, &count))
        return count
      }
    }
    if outcome == TERN_TLS_FAILED { throw failure }
    if outcome == TERN_TLS_CLOSED { isClosedByPeer = true }
  }

  /// Encrypts `plaintext` into as few records as possible. The handshake must be complete.
  package func send(_ plaintext: ByteBuffer) throws(TLSError) {
    guard plaintext.readableBytes > 0 else { return }
    if outbound == nil {
      // A record's header, nonce, tag and padding take fewer than 96 bytes in every cipher suite.
      let records = plaintext.readableBytes / Self.recordBytes + 1
      outbound = ByteBufferAllocator().buffer(capacity: plaintext.readableBytes + records * 96)
    }
    let isComplete = plaintext.withUnsafeReadableBytes { bytes in
      var rest = bytes
      while !rest.isEmpty {
        var count = 0
        guard tern_tls_write(tls, rest.baseAddress, rest.count, &count) == TERN_TLS_DONE else { return false }
        rest = UnsafeRawBufferPointer(rebasing: rest[count...])
      }
      return true
    }
    guard isComplete else { throw failure }
  }

  /// Adds close_notify to `outbound`.
  func shutDown() { tern_tls_shutdown(tls) }

  /// The error for a connection that ended before the handshake did.
  package var interruption: TLSError {
    let hint = firstByte == nil ? "; the other side may not use TLS" : ""
    return TLSError("the connection closed in the TLS handshake\(hint)", isLasting: false)
  }

  var established: TLSEstablished {
    var name: UnsafePointer<UInt8>?
    let length = tern_tls_alpn(tls, &name)
    let chosen = String(
      decoding: UnsafeBufferPointer(start: name, count: name == nil ? 0 : length), as: UTF8.self)
    let certificates: [[UInt8]] = (0..<tern_tls_peer_count(tls)).compactMap { index in
      let der = tern_tls_peer(tls, index)
      defer { tern_bytes_free(der) }
      return der.data.map { Array(UnsafeBufferPointer(start: $0, count: der.length)) }
    }
    return TLSEstablished(applicationProtocol: chosen, peerCertificates: certificates)
  }

  private var failure: TLSError {
    if let objection { return TLSError(objection) }
    let reason = String(cString: tern_tls_reason(tls))
    guard policy != nil else { return TLSError(reason) }
    // Every connection begins with an alert or a handshake record (RFC 8446, 5.1).
    if let firstByte, firstByte != 21, firstByte != 22 { return TLSError("the other side does not use TLS") }
    return TLSError(Self.explanations.first { reason.hasSuffix($0.key) }?.value ?? reason)
  }

  /// OpenSSL's most common reasons, in an operator's terms.
  private static let explanations: KeyValuePairs = [
    "peer did not return a certificate": "the client sent no certificate",
    "alert certificate required": "the server requires a client certificate",
    "alert unknown ca": "the other side does not trust the CA of our certificate",
    "alert decrypt error": "the other side cannot verify our certificate with its CA",
    "alert certificate expired": "the other side says that our certificate has expired",
    "alert certificate revoked": "the other side says that our certificate is revoked",
    "alert bad certificate": "the other side rejected our certificate; its log says why",
    "alert unsupported certificate": "the other side says that our certificate is not meant for this use",
    "alert protocol version": "the two sides have no TLS version in common",
    "unsupported protocol": "the two sides have no TLS version in common",
    "no shared cipher": "the two sides have no cipher suite in common",
    "alert handshake failure": "the other side needs a client certificate or another cipher suite",
  ]

  // MARK: OpenSSL's callbacks

  private static func owner(_ pointer: UnsafeMutableRawPointer?) -> TLSSession {
    guard let pointer else { preconditionFailure("a connection has an owner") }
    return Unmanaged<TLSSession>.fromOpaque(pointer).takeUnretainedValue()
  }

  private func copyInput(to target: UnsafeMutableRawPointer?, capacity: Int) -> Int {
    guard let target, let source = input.baseAddress else { return 0 }
    let count = min(capacity, input.count)
    target.copyMemory(from: source, byteCount: count)
    input = UnsafeRawBufferPointer(start: source + count, count: input.count - count)
    return count
  }

  private func appendOutput(_ bytes: UnsafeRawBufferPointer) {
    if outbound == nil { outbound = ByteBuffer() }
    outbound?.writeBytes(bytes)
  }

  private func check(_ pointer: OpaquePointer?, depth: Int32, problem: String?) -> Int32 {
    guard let policy, let certificate = pointer.flatMap(Certificate.init(retaining:)) else {
      return Int32(TERN_CHECK_REJECTED)
    }
    let isRevoked = policy.revoked.contains(certificate)
    let found =
      isRevoked ? "it is revoked" : problem ?? (depth == 0 ? policy.objection(toLeaf: certificate) : nil)
    guard let found else {
      verifiedChain.append(certificate)
      return Int32(TERN_CHECK_PASSED)
    }
    objection = "cannot accept \(certificate.summary): \(found)"
    return Int32(isRevoked ? TERN_CHECK_REVOKED : TERN_CHECK_REJECTED)
  }
}
