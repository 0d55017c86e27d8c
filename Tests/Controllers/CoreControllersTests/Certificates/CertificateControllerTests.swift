import ControllerRuntime
import KubeObject
import KubeTypes
import PKI
import Testing

@testable import CoreControllers

@Suite struct CertificateControllerTests {
  private static let now = Timestamp(seconds: 1_800_000_000)
  private static let year: Int64 = 365 * 86400
  private static let node = DistinguishedName(commonName: "system:node:a", organizations: ["system:nodes"])
  private let key: PrivateKey
  private let authority: CertificateAuthority

  init() throws {
    key = try PrivateKey.generateP256()
    authority = try .make(commonName: "ca", notBefore: 0, notAfter: Self.now.seconds + 2 * Self.year)
  }

  private func csr(
    _ signer: CertificateSigner = .kubeletClient, subject: DistinguishedName = Self.node, dns: [String] = [],
    usages: [String] = ["digital signature", "client auth"], isApproved: Bool = true
  ) throws -> CertificateSigningRequest {
    let pem = try CertificateRequest.make(
      subject: subject, alternativeNames: AlternativeNames(dns: dns), key: key
    ).pem
    let csr = CertificateSigningRequest.with {
      ($0.metadata.name, $0.metadata.uid, $0.metadata.creationTimestamp) = ("csr", "uid", Self.now)
      ($0.spec.request, $0.spec.signerName) = (Base64Data(Array(pem.utf8)), signer.rawValue)
      ($0.spec.usages, $0.spec.username, $0.spec.groups) = (usages, "system:node:a", ["system:nodes"])
    }
    return isApproved ? csr.adding(.approved, reason: "", message: "", at: Self.now) : csr
  }

  private func plan<Controller: Reconciler>(
    of controller: Controller, for csr: CertificateSigningRequest, after seconds: Int64 = 0
  ) -> ReconcilePlan<Controller.Step> {
    var (controller, cache) = (controller, Cache(for: controller))
    cache.put(csr)
    return controller.reconcile(
      csr.queueKey, in: ReconcileContext(cache: cache, now: Self.now.adding(seconds: seconds)))
  }

  /// Returns what the signer writes.
  private func signed(_ csr: CertificateSigningRequest, after seconds: Int64 = 0)
    -> CertificateSigningRequest?
  {
    var settings = CoreControllerSettings()
    settings.setSigningAuthority(authority)
    let signer = CertificateSigningController(
      authorities: settings.signers, maxValidity: Self.year, serialNumberSeed: [1])
    return plan(of: signer, for: csr, after: seconds).requests.first?.body.map {
      CertificateSigningRequest($0)
    }
  }

  private func certificate(for csr: CertificateSigningRequest, after seconds: Int64 = 0) throws -> Certificate
  {
    try Certificate.all(pem: signed(csr, after: seconds)?.status.certificate.bytes ?? [])[0]
  }

  // MARK: Approval

  @Test(arguments: [
    (
      "system:node:a", [true, true],
      "Auto approving self kubelet client certificate after SubjectAccessReview."
    ),
    ("system:node:a", [false, true], "Auto approving kubelet client certificate after SubjectAccessReview."),
    ("system:node:a", [false, false], nil),
    ("system:node:b", [true], "Auto approving kubelet client certificate after SubjectAccessReview."),
    ("system:node:b", [false], nil),
  ])
  func `a kubelet's client certificate is approved if a review allows it`(
    user: String, verdicts: [Bool], message: String?
  ) throws {
    let request = try csr(isApproved: false).with { $0.spec.username = user }
    let asking = plan(of: CertificateApprover(), for: request)
    let reviews = asking.requests.compactMap(\.body).map { SubjectAccessReview($0).spec }
    #expect(
      reviews.map(\.resourceAttributes?.subresource)
        == ["selfnodeclient", "nodeclient"].suffix(verdicts.count))
    #expect(reviews.allSatisfy { $0.user == user && $0.groups == ["system:nodes"] })

    let deciding = CertificateApprover().resume(
      request.key, at: try #require(asking.step),
      responses: verdicts.map { .success(["status": ["allowed": .bool($0)]]) },
      in: ReconcileContext(cache: Cache(), now: Self.now))

    let approval = deciding.requests.first { $0.subresource == "approval" }?.body
    #expect(approval.flatMap { CertificateSigningRequest($0).condition(.approved)?.message } == message)
    #expect((deciding.requeueAfter != nil) == (message == nil))
  }

  @Test func `no other request is considered for approval`() throws {
    let masters = DistinguishedName(
      commonName: "system:node:a", organizations: ["system:nodes", "system:masters"])
    let others = try [
      csr(.apiServerClient, isApproved: false), csr(subject: masters, isApproved: false),
      csr(.kubeletServing, dns: ["a"], usages: ["digital signature", "server auth"], isApproved: false),
      csr(isApproved: false).adding(.denied, reason: "", message: "", at: Self.now), csr(),
    ]
    #expect(others.allSatisfy { plan(of: CertificateApprover(), for: $0).requests.isEmpty })
  }

  @Test func `requests are queued by their requester, so that users take turns`() throws {
    var cache = Cache(for: CertificateApprover())
    let change = cache.put(try csr())

    for watches in [Watches(of: CertificateApprover()), Watches(of: CertificateCleaner())] {
      #expect(watches.keys(for: change, in: cache) == [ObjectKey(namespace: "system:node:a", name: "csr")])
    }
  }

  // MARK: Signing

  @Test func `a certificate has the requested key, names and usages, and verifies against the CA`() throws {
    let long = DistinguishedName(
      commonName: "system:node:" + String(repeating: "n", count: 100), organizations: ["system:nodes"])
    let request = try csr(
      .kubeletServing, subject: long, dns: ["a.example"], usages: ["digital signature", "server auth"])

    let issued = try certificate(for: request)

    try issued.verify(against: [authority.certificate], now: Self.now.seconds, usage: .server).get()
    #expect(issued.matches(key: key) && issued.matches(host: "a.example") && issued.subject == long)
    #expect(issued.allowsClient == false)
    #expect(try issued.serial != certificate(for: request.with { $0.metadata.uid = "another" }).serial)
  }

  @Test func `the legacy signer takes every usage, but issues no CA and drops unknown attributes`() throws {
    let usages = """
      signing,content commitment,key agreement,data encipherment,cert sign,crl sign,encipher only,decipher only,any,\
      code signing,s/mime,ipsec end system,ipsec tunnel,ipsec user,timestamping,ocsp signing,microsoft sgc,netscape sgc
      """
    var subject = DistinguishedName(commonName: "ann")
    subject.parts.append(.init(type: "1.3.6.1.4.1.57683.2", value: "a claimed UID"))

    let issued = try certificate(
      for: csr(.legacyUnknown, subject: subject, usages: usages.split(separator: ",").map(String.init)))

    #expect(!issued.isCA && issued.subject == DistinguishedName(commonName: "ann"))
  }

  @Test(
    arguments: [(nil, year - 300), (1, 600), (3600, 3600), (86400, 86100), (1 << 30, year - 300)]
      as [(Int?, Int64)])
  func `the validity is what was requested, within limits`(requested: Int?, seconds: Int64) throws {
    let issued = try certificate(for: csr().with { $0.spec.expirationSeconds = requested })

    #expect(issued.notBefore == Self.now.seconds - 300 && issued.notAfter == Self.now.seconds + seconds)
  }

  @Test func `no certificate outlives the CA`() throws {
    #expect(try certificate(for: csr(), after: 2 * Self.year - 10).notAfter == authority.certificate.notAfter)
    #expect(try signed(csr(), after: 2 * Self.year) == nil)
  }

  @Test func `a request that its signer does not allow fails with the reason`() throws {
    let stranger = DistinguishedName(commonName: "ann", organizations: ["system:nodes"])
    let cases = try [
      (
        csr(subject: DistinguishedName(commonName: "system:node:a")),
        "subject organization is not system:nodes"
      ),
      (csr(subject: stranger), "subject common name does not begin with system:node:"),
      (csr(dns: ["a"]), "DNS subjectAltNames are not allowed"),
      (csr(usages: ["client auth"]), "usages did not match [client auth digital signature key encipherment]"),
      (csr(.kubeletServing), "DNS or IP subjectAltName is required"),
      (csr(.apiServerClient, usages: ["server auth"]), "invalid usage for client certificate: server auth"),
      (csr(.apiServerClient, usages: []), "missing required usage for client certificate: client auth"),
    ]
    for (request, reason) in cases {
      let failed = try #require(signed(request))
      #expect(failed.condition(.failed)?.message == reason && !failed.isIssued)
      #expect(signed(failed) == nil)
    }
  }

  @Test func `nothing is signed without approval, for another signer, or twice`() throws {
    #expect(try signed(csr(isApproved: false)) == nil)
    #expect(try signed(csr().adding(.denied, reason: "", message: "", at: Self.now)) == nil)
    #expect(try signed(csr().with { $0.spec.signerName = "example.com/other" }) == nil)
    #expect(try signed(#require(signed(csr()))) == nil)
  }

  // MARK: Cleaning

  @Test func `a request is deleted when its time is up, and not before`() throws {
    let pending = try csr(isApproved: false)
    let cases: [(CertificateSigningRequest?, Int64)] = try [
      (pending, 86400), (csr(), 86400), (signed(csr()), 3600),
      (pending.adding(.denied, reason: "", message: "", at: Self.now), 3600),
      (csr().adding(.failed, reason: "", message: "", at: Self.now), 3600),
      (signed(csr().with { $0.spec.expirationSeconds = 600 }), 600),
    ]
    for (request, seconds) in cases {
      let request = try #require(request)
      let early = plan(of: CertificateCleaner(), for: request, after: seconds - 9)
      #expect(early.requests.isEmpty && early.requeueAfter == .seconds(10))
      #expect(
        plan(of: CertificateCleaner(), for: request, after: seconds + 1).requests.map(\.verbName) == [
          "delete"
        ])
    }
  }
}
