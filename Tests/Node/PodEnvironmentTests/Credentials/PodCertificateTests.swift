import Dispatch
import Glibc
import KubeObject
import KubeTypes
import PKI
import Synchronization
import TestSupport
import Testing

@testable import PodEnvironment

extension PodCertificateRequest {
  func answered(_ outcome: String, renewal: Int64) throws -> Self {
    var request = self
    request.status = try PodCertificateRequestStatus(
      yaml: "{conditions: [{type: \(outcome), status: 'True', reason: Policy}]}")
    request.status.certificateChain = "a comment\n" + PEM.encode("CERTIFICATE", [1])
    request.status.beginRefreshAt = Timestamp(seconds: renewal)
    request.status.notAfter = Timestamp(seconds: renewal + 1000)
    return request
  }
}

/// Stands in for the making of keys, which lasts until `release` is signalled once.
private final class KeyMakers: Sendable {
  let count = Mutex((now: 0, most: 0))
  let release = DispatchSemaphore(value: 0)

  func work() {
    count.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
    release.wait()
    release.signal()
    count.withLock { $0.now -= 1 }
  }
}

struct PodCertificateTests {
  private var certificate = PodCertificate()

  /// Without an outcome, the request is not to be seen.
  private mutating func ask(key: String, _ outcome: String?, now: Int64 = 0) throws {
    certificate.request = .pending(.init(name: "req", key: key, creationTime: 0, jitter: 5))
    let answer = try outcome.map { try PodCertificateRequest().answered($0, renewal: 1000).packed }
    _ = certificate.observe(answer.map { ["req": $0] } ?? [:], now: now)
  }

  @Test mutating func `a certificate is renewed when its signer says, and stays until the next is issued`()
    throws
  {
    try ask(key: "first", "Issued")
    #expect(certificate.credential?.chain == PEM.encode("CERTIFICATE", [1]))
    #expect(!certificate.needsRequest(now: 1004) && certificate.needsRequest(now: 1005))

    try ask(key: "second", nil)
    #expect(certificate.credential?.key == "first" && !certificate.needsRequest(now: 1005))

    try ask(key: "second", "Issued")
    #expect(certificate.credential?.key == "second")
  }

  @Test(arguments: ["Denied", "Failed"])
  mutating func `a refusal is final and gives its reason`(outcome: String) throws {
    try ask(key: "first", outcome)

    let message = failure { [certificate] in try certificate.current(signer: "a.io/b") }

    #expect(message?.contains(#"reason="Policy""#) == true)
    #expect(!certificate.needsRequest(now: 1_000_000))
    #expect(certificate.state(now: 0) == outcome.lowercased())
  }

  @Test mutating func `a renewal without an answer is reported once as overdue and once as expired`() throws {
    #expect(certificate.state(now: 0) == "not_yet_issued")
    try ask(key: "first", "Issued")
    try ask(key: "second", nil)
    let times: [Int64] = [1605, 1606, 2000, 2001, 3000]

    let reasons = times.map { certificate.takeWarnings(now: $0).map(\.reason) }

    #expect(reasons == [[], ["CertificateOverdueForRefresh"], [], ["CertificateExpired"], []])
    let states = times.map(certificate.state)
    #expect(states == ["fresh", "overdue_for_refresh", "overdue_for_refresh", "expired", "expired"])
  }

  @Test func `RSA keys are made one at a time, and other keys do not wait for them`() async throws {
    let makers = KeyMakers()

    try await withThrowingTaskGroup(of: Void.self) { group in
      defer { makers.release.signal() }
      for type in ["RSA3072", "RSA4096", "RSA3072"] {
        group.addTask { try await PodEnvironment.inTurn(keyType: type) { makers.work() } }
      }
      try await eventually { makers.count.withLock { $0.now > 0 } }
      // It takes long enough for the other RSA keys to begin, if they could.
      _ = try await PodEnvironment.inTurn(keyType: "ED25519") { usleep(100_000) }
    }

    #expect(makers.count.withLock { $0.most } == 1)
  }

  @Test(arguments: [(605, false), (606, true)] as [(Int64, Bool)])
  mutating func `a request that has gone is made again after ten minutes`(now: Int64, isDue: Bool) throws {
    try ask(key: "first", nil, now: now)
    #expect(certificate.needsRequest(now: now) == isDue)
  }

  @Test(
    arguments: [
      ("ED25519", .ed25519), ("ECDSAP256", .p256), ("ECDSAP384", .p384), ("ECDSAP521", .p521),
      ("RSA3072", .rsa),
    ] as [(String, KeyKind)])
  func `the stub request proves the possession of the new key`(type: String, kind: KeyKind) throws {
    let made = try PodCertificateProjection.with { $0.keyType = type }.makeKey()

    let (key, stub) = try (PrivateKey(pem: made.pem.utf8), CertificateRequest(der: made.stub))

    #expect(key.kind == kind && stub.isSigned && stub.publicKey.der == key.publicKey.der)
  }

  @Test func `a key type that the node cannot make is named`() {
    let message = failure { try PodCertificateProjection.with { $0.keyType = "ED448" }.makeKey() }
    #expect(message?.hasPrefix("keyType ED448 is not supported") == true)
  }
}
