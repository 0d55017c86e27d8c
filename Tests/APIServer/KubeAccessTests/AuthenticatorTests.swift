import Bytes
import KubeObject
import PKI
import Testing

@testable import KubeAccess

@Suite("Who sends a request")
struct AuthenticatorTests {
  let cluster: Cluster

  init() throws { cluster = try Cluster() }

  private func certificate(
    _ subject: DistinguishedName, by authority: CertificateAuthority? = nil, client: Bool = true
  ) throws -> [UInt8] {
    let template = CertificateTemplate(
      subject: subject, notBefore: Cluster.now.seconds - 10, notAfter: Cluster.now.seconds + 5000,
      forServer: !client, forClient: client)
    return try (authority ?? cluster.authority).issue(template, for: PrivateKey.generateP256().publicKey).der
  }

  private func user(
    _ authenticator: Authenticator, _ certificates: [[UInt8]] = [], _ authorization: String? = nil,
    after seconds: Int64 = 0
  ) async throws -> UserInfo {
    try await authenticator.user(
      AuthenticationInput(
        certificates: certificates, authorization: authorization, now: Cluster.now.adding(seconds: seconds)))
  }

  @Test("a client certificate names its user and groups, until it expires")
  func certificates() async throws {
    let authenticator = try cluster.authenticator()
    let der = try certificate(DistinguishedName(commonName: "ann", organizations: ["dev", "ops"]))
    let ann = try await user(authenticator, [der])
    #expect(ann.name == "ann")
    #expect(ann.groups == ["dev", "ops", "system:authenticated"])
    #expect(ann.extra == [KnownExtra.credential: ["X509SHA256=" + Hex.encode(SHA256.hash(der))]])
    #expect(try await user(authenticator, [der], after: 4999) == ann)
    await #expect(throws: APIStatus.self) { try await user(authenticator, [der], after: 5001) }
  }

  @Test("a certificate of a stranger, or one that isn't for clients, is refused, and doesn't pass as none")
  func strangers() async throws {
    let authenticator = try cluster.authenticator()
    let name = DistinguishedName(commonName: "ann", organizations: ["system:masters"])
    let stranger = try CertificateAuthority.make(
      commonName: "kubernetes", notBefore: Cluster.now.seconds - 10, notAfter: Cluster.now.seconds + 5000)
    for der in [try certificate(name, by: stranger), try certificate(name, client: false), [1, 2, 3]] {
      await #expect(throws: APIStatus.self) { try await user(authenticator, [der]) }
    }
  }

  @Test("without credentials, or with another kind, a request is anonymous where that is allowed")
  func anonymous() async throws {
    let open = try cluster.authenticator()
    #expect(try await user(open) == .anonymous)
    #expect(try await user(open, [], "Basic YTpi") == .anonymous)
    let closed = try cluster.authenticator(allowsAnonymous: false)
    #expect(
      await refusal { () async throws(APIStatus) in
        _ = try await closed.user(AuthenticationInput(now: Cluster.now))
      } == "401: Unauthorized")
  }

  @Test("tokens of the file name user, id and groups")
  func staticTokens() async throws {
    let file = "t1,ann,7,\"dev,ops\"\r\n\nt2,\"b\"\"ob\",8\n"
    let authenticator = try cluster.authenticator(tokens: file)
    let ann = try await user(authenticator, [], "Bearer t1")
    #expect(ann == UserInfo(name: "ann", uid: "7", groups: ["dev", "ops", "system:authenticated"]))
    #expect(try await user(authenticator, [], "bearer  t2").name == "b\"ob")
    await #expect(throws: APIStatus.self) { try await user(authenticator, [], "Bearer t3") }
    #expect(throws: StaticTokens.FileError.self) { try StaticTokens(csv: "t,ann") }
  }

  @Test("a service account's token names it and its pod and node, and is looked at once in ten seconds")
  func boundToken() async throws {
    let authenticator = try cluster.authenticator()
    let token = try await cluster.token(["boundObjectRef": ["kind": "Pod", "apiVersion": "v1", "name": "p"]])
    var build = try await user(authenticator, [], "Bearer " + token)
    #expect(build.extra.removeValue(forKey: KnownExtra.credential)?.first?.hasPrefix("JTI=") == true)
    #expect(
      build
        == UserInfo(
          name: "system:serviceaccount:dev:build", uid: "u-account",
          groups: ["system:serviceaccounts", "system:serviceaccounts:dev", "system:authenticated"],
          extra: [
            KnownExtra.podName: ["p"], KnownExtra.podUID: ["u-pod"], KnownExtra.nodeName: ["n1"],
            KnownExtra.nodeUID: ["u-node"],
          ]))
    let reads = cluster.world.readCount
    _ = try await user(authenticator, [], "Bearer " + token, after: 9)
    #expect(cluster.world.readCount == reads)

    cluster.world.remove("pods", "dev", "p")
    await #expect(throws: APIStatus.self) { try await user(authenticator, [], "Bearer " + token, after: 10) }
  }

  @Test("a token ends with its time, with its account, and with another account of that name")
  func endOfTokens() async throws {
    let token = "Bearer " + (try await cluster.token())
    _ = try await user(cluster.authenticator(), [], token, after: 3660)
    await #expect(throws: APIStatus.self) { try await user(cluster.authenticator(), [], token, after: 3661) }
    cluster.world.put("serviceaccounts", Cluster.object("build", "dev", uid: "another"))
    await #expect(throws: APIStatus.self) { try await user(cluster.authenticator(), [], token) }
  }

  @Test("a token in a secret is good while the secret holds it")
  func legacyToken() async throws {
    let prefix = "kubernetes.io/serviceaccount/"
    let claims: JSONValue = [
      "iss": "kubernetes/serviceaccount", "sub": "system:serviceaccount:dev:build",
      "kubernetes.io/serviceaccount/namespace": "dev", "kubernetes.io/serviceaccount/secret.name": "s",
      "kubernetes.io/serviceaccount/service-account.name": "build",
      "kubernetes.io/serviceaccount/service-account.uid": "u-account",
    ]
    #expect(claims[prefix + "namespace"] == "dev")
    let token = try JWT.sign(claims: claims.encoded(), key: cluster.key, keyID: nil)
    await #expect(throws: APIStatus.self) { try await user(cluster.authenticator(), [], "Bearer " + token) }
    var secret = Cluster.object("s", "dev", uid: "u-secret")
    secret["data"] = ["token": .string(Base64.encode(token.utf8))]
    cluster.world.put("secrets", secret)
    let build = try await user(cluster.authenticator(), [], "Bearer " + token)
    #expect(build.name == "system:serviceaccount:dev:build")
  }

  @Test("a token review says whose a token is, for whom, or why it is nobody's")
  func reviews() async throws {
    let authenticator = try cluster.authenticator()
    func status(_ spec: JSONValue) async throws -> JSONValue? {
      try await authenticator.review(["spec": spec], now: Cluster.now)["status"]
    }
    let token = JSONValue.string(try await cluster.token(["audiences": ["vault", "other"]]))
    let good = try await status(["token": token, "audiences": ["x", "vault"]])
    #expect(good?["authenticated"] == true)
    #expect(good?["audiences"] == ["vault"])
    #expect(good?["user"]?["username"] == "system:serviceaccount:dev:build")
    #expect(
      try await status(["token": token])?["error"]?.string
        == "token audiences [\"vault\" \"other\"] is invalid for the target audiences "
        + "[\"https://kubernetes.default.svc\"]")
    #expect(try await status(["token": "x"]) == ["user": [:], "error": "invalid bearer token"])
  }

  @Test("an expired certificate is rejected with the time of its expiry, or of its CA's")
  func expiry() async throws {
    let now = Cluster.now
    let brief = try CertificateAuthority.make(
      commonName: "brief", notBefore: now.seconds - 10, notAfter: now.seconds + 100)
    let authenticator = try cluster.authenticator()
    authenticator.reload(clientCAs: [cluster.authority.certificate, brief.certificate])
    func outcome(_ der: [UInt8], after seconds: Int64) async -> String {
      await refusal { () async throws(APIStatus) in
        _ = try await authenticator.user(
          AuthenticationInput(certificates: [der], now: now.adding(seconds: seconds)))
      }
    }
    let ann = try certificate(DistinguishedName(commonName: "ann"))
    let bo = try certificate(DistinguishedName(commonName: "bo"), by: brief)

    #expect(await outcome(bo, after: 0) == "")
    #expect(
      await outcome(bo, after: 101)
        == "401: Unauthorized: the CA of the client certificate \"bo\" expired at \(now.adding(seconds: 100).text)"
    )
    #expect(
      await outcome(ann, after: 5001)
        == "401: Unauthorized: the client certificate \"ann\" expired at \(now.adding(seconds: 5000).text)")
  }

  @Test("a reload revokes certificates and tokens at once, although they are cached")
  func reload() async throws {
    let authenticator = try cluster.authenticator(tokens: "old,ann,1")
    let der = try certificate(DistinguishedName(commonName: "ann"))
    let token = "Bearer " + (try await cluster.token())
    let other = try Cluster()
    _ = try await (user(authenticator, [der]), user(authenticator, [], "Bearer old"))

    authenticator.reload(clientCAs: [other.authority.certificate])
    authenticator.reload(staticTokens: try StaticTokens(csv: "new,bo,2"))
    await #expect(throws: APIStatus.self) { try await user(authenticator, [der]) }
    await #expect(throws: APIStatus.self) { try await user(authenticator, [], "Bearer old") }

    _ = try await user(authenticator, [], token)
    authenticator.reload(keys: [other.key.publicKey])
    await #expect(throws: APIStatus.self) { try await user(authenticator, [], token) }
    #expect(try await user(authenticator, [], "Bearer " + other.token()).uid == "u-account")
    #expect(try await user(authenticator, [], "Bearer new").name == "bo")
  }

  @Test("a certificate's subject may hold one UID")
  func uid() async throws {
    let authenticator = try cluster.authenticator()
    let uid = DistinguishedName.Part(type: "1.3.6.1.4.1.57683.2", value: "u-7")
    var name = DistinguishedName(commonName: "ann")

    name.parts.append(uid)
    #expect(try await user(authenticator, [certificate(name)]).uid == "u-7")
    name.parts.append(uid)
    let ambiguous = try certificate(name)
    await #expect(throws: APIStatus.self) { try await user(authenticator, [ambiguous]) }
  }
}
