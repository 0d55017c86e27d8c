internal import APICredentials
internal import Certificates
internal import Host
internal import KubeAccess
internal import KubeObject
internal import PKI
internal import TLS

/// The keys, certificates and tokens that the server's options name, in groups that are reloaded separately.
struct ServerCredentials: Sendable {
  struct AccountKeys: Sendable {
    var signing: PrivateKey
    var verifying: [PublicKey]
  }

  struct KubeletClient: Sendable {
    var identity: TLSIdentity?
    var cas: [Certificate]?
  }

  struct CABundle: Sendable {
    var certificates: [Certificate] = []
    var pem = ""
  }

  var serving: WatchedFiles<TLSIdentity>
  var clientCA: WatchedFiles<CABundle>
  var requestHeaderCA: WatchedFiles<CABundle>
  var proxyClient: WatchedFiles<TLSIdentity?>
  var accountKeys: WatchedFiles<AccountKeys>
  var tokens: WatchedFiles<StaticTokens>
  var kubeletClient: WatchedFiles<KubeletClient>
  /// The bearer token of clients in this process. It outlasts every reload.
  let loopbackToken: String

  init(_ options: APIServerOptions) throws {
    serving = try WatchedFiles([options.certificateFile, options.keyFile]) { files in
      try Self.servingIdentity(files, options)
    }
    clientCA = try Self.bundle(options.clientCAFile)
    requestHeaderCA = try Self.bundle(options.access.requestHeader.clientCAFile)
    let proxy = options.aggregation
    proxyClient = try WatchedFiles([proxy.proxyClientCertificateFile, proxy.proxyClientKeyFile]) { files in
      files.isEmpty
        ? nil : try Self.identity(files, proxy.proxyClientCertificateFile, proxy.proxyClientKeyFile)
    }
    let temporaryKey = try PrivateKey.generateP256()
    accountKeys = try WatchedFiles([options.accountSigningKeyFile] + options.accountKeyFiles) { files in
      try Self.accountKeys(files, options, fallback: temporaryKey)
    }
    let token = Hex.encode(SecureRandom.bytes(32))
    let user = UserInfo(name: "system:apiserver", uid: SecureRandom.uuid(), groups: [KnownGroup.masters])
    loopbackToken = token
    tokens = try WatchedFiles([options.tokenFile]) { files in
      var tokens = try CredentialsError.parsing(options.tokenFile) {
        guard let text = SmallFile.text(of: files[options.tokenFile] ?? []) else {
          throw CredentialsError("it is not UTF-8 text")
        }
        return try StaticTokens(csv: text)
      }
      tokens.add(token, for: user)
      return tokens
    }
    let (certificate, key, ca) = (
      options.kubeletCertificateFile, options.kubeletKeyFile, options.kubeletCAFile
    )
    kubeletClient = try WatchedFiles([certificate, key, ca]) { files in
      KubeletClient(
        identity: certificate.isEmpty ? nil : try Self.identity(files, certificate, key),
        cas: ca.isEmpty ? nil : try Self.certificates(files, ca))
    }
  }

  /// What pods verify the API servers with, in PEM: the client CA or, without one, the end of the serving chain.
  var rootCABundle: String {
    clientCA.value.pem.isEmpty ? serving.value.chain.last?.pem ?? "" : clientCA.value.pem
  }

  /// The CAs that the TLS handshake names. Clients send no certificate of another CA.
  var acceptedCAs: [Certificate] { clientCA.value.certificates + requestHeaderCA.value.certificates }

  /// Problems that do not keep the server from running.
  func warnings(_ options: APIServerOptions, now: Int64) -> [String] {
    func newest(_ bundle: [Certificate]?) -> Certificate? { bundle?.max { $0.notAfter < $1.notAfter } }
    let certificates = [
      (options.certificateFile, serving.value.chain.first),
      (options.clientCAFile, newest(clientCA.value.certificates)),
      (options.kubeletCertificateFile, kubeletClient.value.identity?.chain.first),
      (options.kubeletCAFile, newest(kubeletClient.value.cas)),
      (options.access.requestHeader.clientCAFile, newest(requestHeaderCA.value.certificates)),
      (options.aggregation.proxyClientCertificateFile, proxyClient.value?.chain.first),
    ]
    // A short certificate is always near its end. It is worth a warning once its renewal is well overdue.
    func isOnSchedule(_ certificate: Certificate?) -> Bool {
      guard options.certificateDirectory?.lifetime != nil, let certificate, !certificate.isCA else {
        return false
      }
      return now < (RenewalRule.afterTwoThirds.renewalTime(of: certificate) + certificate.notAfter) / 2
    }
    let problems = certificates.filter { !isOnSchedule($1) }.compactMap {
      $1?.validityProblem(in: $0, now: now)
    }
    return problems
      + tokens.value.warnings.prefix(20).map { "\(options.tokenFile): \($0)" } + frontProxyWarnings(options)
  }

  private func frontProxyWarnings(_ options: APIServerOptions) -> [String] {
    guard let chain = proxyClient.value?.chain else { return [] }
    let consequence = ", so aggregated servers will not learn who makes a request"
    guard chain.contains(where: { requestHeaderCA.value.certificates.contains(where: $0.isIssued(by:)) })
    else {
      let file = options.aggregation.proxyClientCertificateFile
      return ["\(file) was not issued by a CA in --requestheader-client-ca-file" + consequence]
    }
    let namesUser = options.access.requestHeader.usernameHeaders.contains {
      $0.lowercased() == "x-remote-user"
    }
    return namesUser ? [] : ["--requestheader-username-headers lacks X-Remote-User" + consequence]
  }

  private typealias Contents = [String: [UInt8]]

  private static func bundle(_ file: String) throws -> WatchedFiles<CABundle> {
    try WatchedFiles([file]) { files in
      guard let pem = files[file] else { return CABundle() }
      return CABundle(certificates: try certificates(files, file), pem: String(decoding: pem, as: UTF8.self))
    }
  }

  private static func servingIdentity(_ files: Contents, _ options: APIServerOptions) throws -> TLSIdentity {
    let identity = try identity(files, options.certificateFile, options.keyFile)
    let now = SystemClock.now().seconds
    if let leaf = identity.chain.first, now >= leaf.notAfter,
      let problem = leaf.validityProblem(in: options.certificateFile, now: now)
    {
      throw CredentialsError("the serving certificate \(problem), so clients would reject it. Replace it.")
    }
    return identity
  }

  private static func identity(_ files: Contents, _ file: String, _ keyFile: String) throws -> TLSIdentity {
    let chain = try certificates(files, file)
    let key = try CredentialsError.parsing(keyFile) { try PrivateKey(pem: files[keyFile] ?? []) }
    guard chain[0].matches(key: key) else {
      throw CredentialsError("the private key \(keyFile) does not match the certificate \(file)")
    }
    return TLSIdentity(chain: chain, key: key)
  }

  private static func certificates(_ files: Contents, _ file: String) throws -> [Certificate] {
    try CredentialsError.parsing(file) { try Certificate.all(pem: files[file] ?? []) }
  }

  private static func accountKeys(
    _ files: Contents, _ options: APIServerOptions, fallback: PrivateKey
  ) throws -> AccountKeys {
    func unsupported(_ file: String) -> CredentialsError {
      CredentialsError("\(file): service account keys must be RSA, or ECDSA on P-256, P-384 or P-521")
    }
    let file = options.accountSigningKeyFile
    let signing =
      try files[file].map { pem in try CredentialsError.parsing(file) { try PrivateKey(pem: pem) } }
      ?? fallback
    guard JWT.algorithm(of: signing.kind) != nil else { throw unsupported(file) }
    var keys = AccountKeys(signing: signing, verifying: [signing.publicKey])
    for file in options.accountKeyFiles where !file.isEmpty {
      let usable = try CredentialsError.parsing(file) { try PublicKey.all(pem: files[file] ?? []) }
        .filter { JWT.algorithm(of: $0.kind) != nil }
      guard !usable.isEmpty else { throw unsupported(file) }
      keys.verifying += usable
    }
    return keys
  }
}
