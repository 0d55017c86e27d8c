import Glibc
import Host
import Logging
import NIOCore
import NIOEmbedded
import PKI
import Testing

@testable import TLS

/// A listener and a client with self-signed certificates that trust each other, joined in memory.
private final class Pair {
  let directory: String
  let server: ServerTLS
  let client: TLSSession
  let channel = EmbeddedChannel()
  private(set) var isServed = false

  init(hasClientCertificate: Bool = true, _ configure: (inout ServerTLS.Options) -> Void = { _ in }) throws {
    var template = Array("/tmp/tern-tls-XXXXXX".utf8CString)
    directory = try #require(
      template.withUnsafeMutableBufferPointer { $0.baseAddress.flatMap(mkdtemp).map { String(cString: $0) } })
    var files = try TLSFiles.selfSigned(in: directory, hosts: ["127.0.0.1", "a.example"], years: 1)
    files.ca = files.certificate
    var options = ServerTLS.Options(files: files)
    configure(&options)
    server = try ServerTLS(options, logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() })
    if !hasClientCertificate { files = TLSFiles(ca: files.ca) }
    client = try ClientTLS(ClientTLS.Options(files: files)).makeSession(host: "a.example")
    try server.accept(channel) { [unowned self] in isServed = true }
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
  }

  deinit {
    for name in ["/cert.pem", "/key.pem", "/cert.pem.crl", ""] { remove(directory + name) }
  }

  func handshake(in pieces: Int = .max) throws {
    try client.handshake()
    try exchange(in: pieces)
  }

  /// Carries bytes both ways until there are no more, and returns the plaintext that the client got.
  @discardableResult func exchange(in pieces: Int = .max) throws -> ByteBuffer {
    var plaintext = ByteBuffer()
    while true {
      while let bytes = try channel.readOutbound(as: ByteBuffer.self) {
        try client.receive(bytes, into: &plaintext)
      }
      guard var bytes = client.takeOutbound() else { return plaintext }
      while bytes.readableBytes > 0, let piece = bytes.readSlice(length: min(pieces, bytes.readableBytes)) {
        channel.pipeline.fireChannelRead(piece)
      }
    }
  }
}

/// Returns a list in PEM.
private func revoking(_ certificate: Certificate?) throws -> [UInt8] {
  var list = RevocationList()
  if let certificate { list.insert(certificate) }
  let ca = try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: 1, key: .generateP256())
  return Array(try list.pem(signedBy: ca, now: 0).utf8)
}

@Suite struct AdmissionTests {
  @Test(arguments: [1, 1000, Int.max])
  func `data arrives whole however the network cuts it`(pieces: Int) throws {
    let pair = try Pair()
    let message = ByteBuffer(bytes: (0..<40_000).map { UInt8(truncatingIfNeeded: $0) })

    try pair.handshake(in: pieces)
    try pair.client.send(message)
    try pair.exchange(in: pieces)

    var received = ByteBuffer()
    while let part = try pair.channel.readInbound(as: ByteBuffer.self) { received.writeImmutableBuffer(part) }
    #expect(pair.isServed && pair.channel.usesTLS && received == message)
  }

  @Test func `the writes of one flush share a record, and every promise is kept`() throws {
    let pair = try Pair()
    try pair.handshake()

    let writes = ["ab", "", "cd"].map { pair.channel.write(ByteBuffer(string: $0)) }
    pair.channel.flush()

    // A record of TLS 1.3 adds a header of 5 bytes, its type, and a tag of 16.
    #expect(try pair.channel.readOutbound(as: ByteBuffer.self)?.readableBytes == 4 + 22)
    for write in writes { try write.wait() }
  }

  @Test(arguments: [true, false])
  func `a plain client is served only where that is accepted`(acceptsPlain: Bool) throws {
    let pair = try Pair { $0.acceptsPlain = acceptsPlain }
    // A peer's frame of 790 bytes begins like a ClientHello.
    let frame = ByteBuffer(bytes: [22, 3, 0, 0])

    pair.channel.pipeline.fireChannelRead(frame)

    #expect(try pair.channel.readInbound(as: ByteBuffer.self) == (acceptsPlain ? frame : nil))
    #expect(pair.channel.isActive == acceptsPlain && !pair.channel.usesTLS)
  }

  @Test(arguments: [("a.example", true), ("127.0.0.1", true), ("b.example", false)])
  func `a client must name an allowed host`(host: String, isAccepted: Bool) throws {
    let pair = try Pair { $0.allowed = AllowedNames(hostnames: ["c.example", host]) }

    try? pair.handshake()

    #expect(pair.isServed == isAccepted)
  }

  @Test(arguments: [(false, false, true), (true, true, true), (true, false, false)])
  func `an optional certificate may be absent, but not untrusted`(
    isSent: Bool, isTrusted: Bool, isAccepted: Bool
  ) throws {
    let stranger = try Pair()
    let pair = try Pair(hasClientCertificate: isSent) {
      $0.clientCertificates = .optional
      if !isTrusted { $0.files.ca = stranger.directory + "/cert.pem" }
    }

    try? pair.handshake()

    #expect(pair.isServed == isAccepted && (pair.channel.clientCommonName != nil) == (isSent && isTrusted))
  }

  @Test func `a revocation list takes effect when it appears, and stays when it is deleted`() throws {
    let pair = try Pair { ($0.files.crl, $0.files.crlMayBeMissing) = (($0.files.ca ?? "") + ".crl", true) }
    let certificate = try Certificate.all(pem: SmallFile.read(pair.directory + "/cert.pem"))[0]
    let credentials = pair.server.credentials

    try SmallFile.replace(pair.directory + "/cert.pem.crl", with: revoking(certificate))
    for _ in 0..<2 { credentials.poll() }
    remove(pair.directory + "/cert.pem.crl")
    for _ in 0..<2 { credentials.poll() }

    #expect(credentials.current.revoked.contains(certificate))
    #expect((try? Pair { $0.files.crl = pair.directory + "/cert.pem.crl" }) == nil)
  }

  @Test func `a file of revocation lists is read whole or not at all`() throws {
    let pem = try revoking(nil)
    let der = PEM.blocks(pem)[0].der

    let files = [pem + pem, der, pem + pem.dropLast(40), der + der, []]

    #expect(files.map { (try? RevocationList(parsing: $0)) != nil } == [true, true, false, false, false])
  }

  @Test(arguments: [
    ("*.Example.com", true), ("*.ample.com", false), ("*.a.example.com", false), ("a.example.com", true),
    ("alias.example.com", true), ("b.example.com", false),
  ])
  func `a peer's name must resolve to its address, or the address to the name`(name: String, passes: Bool)
    throws
  {
    let certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: "a"), alternativeNames: AlternativeNames(dns: [name]),
      notBefore: 0,
      notAfter: 1, forServer: true, forClient: true
    ).selfSigned(with: .generateP256())
    let records = ["127.0.0.2": ["a.example.com"], "alias.example.com": ["127.0.0.2"]]

    let result = AddressCheck(certificate, address: "127.0.0.2").passesWithLookup { host, _ in
      records[host] ?? []
    }

    #expect(result == passes)
  }

  @Test func `handshakes are bounded in time and in rate`() throws {
    let (slow, excess) = (try Pair(), try Pair { $0.maxHandshakesPerSecond = 0 })

    slow.channel.pipeline.fireChannelRead(ByteBuffer(bytes: [22, 3, 1, 2]))
    let wasOpen = slow.channel.isActive
    slow.channel.embeddedEventLoop.advanceTime(by: .seconds(10))
    try excess.handshake()

    #expect(wasOpen && !slow.channel.isActive && !excess.channel.isActive)
  }

  @Test func `a self-signed certificate is kept, and passes for its own addresses only`() throws {
    let pair = try Pair()
    let pem = try SmallFile.read(pair.directory + "/cert.pem")

    _ = try TLSFiles.selfSigned(in: pair.directory, hosts: [], years: 1)

    #expect(try SmallFile.read(pair.directory + "/cert.pem") == pem)
    let certificate = try Certificate.all(pem: pem)[0]
    let passes = ["127.0.0.1", "::ffff:127.0.0.1", "127.0.0.2"].map {
      AddressCheck(certificate, address: $0).passesWithoutLookup
    }
    #expect(passes == [true, true, false])
  }

  @Test(arguments: [
    ("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", true), ("TLS_AES_128_GCM_SHA256", true), ("AES128-SHA", false),
    ("TLS_RSA_WITH_NULL_SHA", false),
  ])
  func `cipher suites have the names that etcd takes`(suite: String, isKnown: Bool) {
    #expect(((try? Pair { $0.protocols.cipherSuites = [suite] }) != nil) == isKnown)
  }
}
