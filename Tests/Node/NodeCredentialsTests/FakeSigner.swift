import HTTP
import KubeClient
import KubeObject
import KubeTypes
import NIOCore
import NIOPosix
import PKI
import Synchronization
import TLS

@testable import NodeCredentials

let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)

/// An API server that issues every certificate as it is requested.
final class FakeSigner: Sendable {
  let authority: CertificateAuthority
  /// For each request, the signer's name and who asked: a token or a certificate's common name.
  let requests = Mutex<[String]>([])
  let deniesAll = Atomic(false)

  init() throws { authority = try .make(commonName: "ca", notBefore: 0, notAfter: 4_000_000_000) }

  /// Returns a certificate that is valid for 1,000 seconds, of which `age` have passed.
  func issue(_ name: String, names: AlternativeNames = AlternativeNames(), age: Int64 = 0) throws -> KeyPair {
    let key = try PrivateKey.generateP256()
    let subject = DistinguishedName(commonName: name)
    return try KeyPair(chain: [issue(subject, names, key.publicKey, age: age)], key: key)
  }

  private func issue(_ subject: DistinguishedName, _ names: AlternativeNames, _ key: PublicKey, age: Int64)
    throws
    -> Certificate
  {
    let start = Timestamp.now().seconds - age
    let template = CertificateTemplate(
      subject: subject, alternativeNames: names, notBefore: start, notAfter: start + 1000, forServer: true,
      forClient: true)
    return try authority.issue(template, for: key)
  }

  func withServer(_ body: (KubeConfig) async throws -> Void) async throws {
    let pair = try issue("server", names: AlternativeNames(addresses: [[127, 0, 0, 1]]))
    let tls = try TLSServerContext(chain: pair.chain, key: pair.key, clientCAs: [authority.certificate])
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: threads, tls: tls) { request in
      (try? await self.respond(request)) ?? .full(status: 400, headers: [:], body: [])
    }
    let trust = KubeConfig.Trust.caBundle(.bytes(Array(authority.certificate.pem.utf8)))
    try await body(KubeConfig(server: ServerAddress(host: "127.0.0.1", port: server.port), trust: trust))
    await server.drain(deadline: .now())
  }

  /// A GET is answered with the client's name, or with 401 if its certificate has expired.
  private func respond(_ request: WebRequest) async throws -> WebResponse {
    let certificate = try request.clientCertificates.first.map { try Certificate(der: $0) }
    let user = certificate?.subject.commonName ?? request.headers["authorization"] ?? ""
    guard request.method == "POST" else {
      let isExpired = certificate.map { $0.notAfter < Timestamp.now().seconds } ?? false
      return .full(status: isExpired ? 401 : 200, headers: [:], body: Array(user.utf8))
    }
    var csr = CertificateSigningRequest(try JSONValue.parse(await request.body.collect(upTo: 1 << 20)))
    requests.withLock { [csr] in $0.append("\(csr.spec.signerName) by \(user)") }
    if deniesAll.load(ordering: .relaxed) {
      csr.status.conditions = [.with { ($0.type, $0.reason) = ("Denied", "Unwelcome") }]
    } else {
      let asked = try CertificateRequest(pem: csr.spec.request.bytes)
      csr.status.certificate = Base64Data(
        text: try issue(asked.subject, asked.alternativeNames, asked.publicKey, age: 0).pem)
    }
    return .full(status: 201, headers: [:], body: csr.json.encoded())
  }
}
