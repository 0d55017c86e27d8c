internal import Certificates
internal import Glibc
internal import Host
internal import KubeObject
package import PKI

/// The directory of `--cert-dir`: a CA, the serving certificate, a client certificate for kubelets, the key
/// that signs service account tokens, an administrator with a kubeconfig, and the front proxy's CA and client
/// certificate. The file names are kubeadm's.
///
/// Invariants: a CA, `sa.key` and a key that can be parsed are never replaced. Another certificate is replaced only if
/// it is corrupt or was made here, which means that this CA issued it for the common name that Tern uses. With a
/// `lifetime`, every CA of the bundle counts as this one. Files are written atomically, and only their owner can read keys.
package struct ClusterCredentials: Sendable {
  package let directory: String
  /// If nil, certificates last a year and are renewed in their last 60 days.
  package let lifetime: CertificateLifetime?
  /// Whether certificates are renewed that are not due.
  package var renewsAll = false

  /// The stems of the components' files, and their users.
  package static let components = [
    (name: "scheduler", user: "system:kube-scheduler"),
    (name: "controller-manager", user: "system:kube-controller-manager"),
    (name: "cloud-controller-manager", user: "system:cloud-controller-manager"),
  ]

  /// The common name with which API servers present themselves to aggregated servers.
  package static let frontProxyName = "front-proxy-client"
  private static let frontProxyCA = "front-proxy-ca"

  package init(directory: String, lifetime: CertificateLifetime? = nil) {
    self.directory = directory
    self.lifetime = lifetime
  }

  package var caFile: String { path("ca.crt") }
  package var caKeyFile: String { path("ca.key") }
  /// After a rotation, the new CA as certified by the old one. It follows the serving certificate.
  package var crossCertificateFile: String { path("ca-cross.crt") }
  package var serverFile: String { path("apiserver.crt") }
  package var serverKeyFile: String { path("apiserver.key") }
  package var kubeletClientFile: String { path("apiserver-kubelet-client.crt") }
  package var kubeletClientKeyFile: String { path("apiserver-kubelet-client.key") }
  package var accountKeyFile: String { path("sa.key") }
  package var administratorFile: String { path("admin.crt") }
  package var administratorKeyFile: String { path("admin.key") }
  package var frontProxyCAFile: String { path("front-proxy-ca.crt") }
  package var frontProxyClientFile: String { path(Self.frontProxyName + ".crt") }
  package var frontProxyClientKeyFile: String { path(Self.frontProxyName + ".key") }
  package var kubeconfigFile: String { path("admin.conf") }

  private func path(_ name: String) -> String { directory + "/" + name }

  /// Creates what is missing and renews what is due. Returns warnings about what it could not do.
  /// - Parameters:
  ///   - server: The URL that the kubeconfig names, such as `https://127.0.0.1:6443`.
  ///   - hosts: The names and addresses by which clients reach this server.
  ///   - now: Seconds since 1970.
  ///   - createsAccountKey: False leaves `sa.key` to the first API server. An RSA key takes up to a second.
  package func ensure(server: String, hosts: [String], now: Int64, createsAccountKey: Bool = true) throws
    -> [String]
  {
    // Servers that start at the same time would each create a CA of their own.
    let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if lock >= 0 { close(lock) } }
    while lock >= 0, flock(lock, LOCK_EX) != 0, errno == EINTR {}
    // Everything is read and checked before anything is written.
    let leaves = try readLeaves(hosts: hosts)
    let hasAccountKey = try readKey(accountKeyFile) != nil
    let frontProxy = try readFrontProxy(now: now)
    let ca = try readCA(now: now) ?? createCA("ca", commonName: "kubernetes", for: leaves, now: now)
    if !hasAccountKey, createsAccountKey { try write(try PrivateKey.generateRSA2048(), to: accountKeyFile) }
    return try update(leaves, ca, creates: true, now: now) + updateKubeconfig(server: server)
      + update(frontProxy, createsCA: ca.key != nil, now: now)
  }

  /// Creates or renews `NAME.crt`, `NAME.key` and the kubeconfig `NAME.conf` for a component of the cluster.
  /// Call `ensure` first. With an external CA, whichever of them exist are used as they are.
  package func ensureClient(
    _ name: String, user: String, groups: [String] = [], server: String, now: Int64
  ) throws -> (kubeconfigFile: String, warnings: [String]) {
    let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if lock >= 0 { close(lock) } }
    while lock >= 0, flock(lock, LOCK_EX) != 0, errno == EINTR {}
    guard let ca = try readCA(now: now) else { throw CredentialsError("\(caFile) is missing") }
    let subject = DistinguishedName(commonName: user, organizations: groups)
    let leaf = try readLeaf(path(name + ".crt"), path(name + ".key"), subject)
    let file = path(name + ".conf")
    let warnings =
      try update([leaf], ca, creates: true, now: now)
      + updateKubeconfig(
        file, user: user, certificateFile: leaf.files.certificate, keyFile: leaf.files.key, server: server)
    guard access(file, F_OK) == 0 else {
      throw CredentialsError(
        "\(file) is missing, and cannot be created without \(caKeyFile). Provide a kubeconfig for \(user) there."
      )
    }
    return (file, warnings)
  }

  /// The periodic check of a running server. It creates nothing, because a file may be missing only for the
  /// moment in which an operator replaces it.
  package func renew(hosts: [String], now: Int64) throws -> [String] {
    let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if lock >= 0 { close(lock) } }
    // A paused server may hold the lock for long, and the next check comes soon.
    if lock >= 0, flock(lock, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK { return [] }
    guard let ca = try readCA(now: now) else { throw CredentialsError("\(caFile) is missing") }
    let warnings =
      try update(readLeaves(hosts: hosts), ca, creates: false, now: now)
      + updateKubeconfig(server: nil) + renewComponents(ca, now: now)
    let frontProxy = try readFrontProxy(now: now)
    guard let frontProxyCA = frontProxy.ca else { return warnings }
    return try warnings + update([frontProxy.client], frontProxyCA, creates: false, now: now)
  }

  /// The CA that issues certificates, or nil if its key is kept elsewhere.
  package func issuer(now: Int64) throws -> CertificateAuthority? {
    guard let ca = try readCA(now: now), let key = ca.key else { return nil }
    return CertificateAuthority(certificate: ca.certificate, key: key)
  }

  private func renewComponents(_ ca: CA, now: Int64) -> [String] {
    Self.components.flatMap { name, user in
      do {
        let subject = DistinguishedName(commonName: user)
        let leaf = try readLeaf(path(name + ".crt"), path(name + ".key"), subject)
        return try update([leaf], ca, creates: false, now: now)
          + updateKubeconfig(
            path(name + ".conf"), user: user, certificateFile: leaf.files.certificate,
            keyFile: leaf.files.key, server: nil)
      } catch {
        return ["cannot renew \(path(name + ".conf")): \(error)"]
      }
    }
  }

  // MARK: - The front proxy

  /// The front proxy has a CA of its own, so that no user's certificate can name another user in a header.
  private typealias FrontProxy = (ca: CA?, client: StoredLeaf)

  private func readFrontProxy(now: Int64) throws -> FrontProxy {
    let subject = DistinguishedName(commonName: Self.frontProxyName)
    return (
      try readCA(Self.frontProxyCA, now: now),
      try readLeaf(frontProxyClientFile, frontProxyClientKeyFile, subject)
    )
  }

  private func update(_ frontProxy: FrontProxy, createsCA: Bool, now: Int64) throws -> [String] {
    guard frontProxy.ca != nil || createsCA else { return [] }
    let (name, leaves) = (Self.frontProxyCA, [frontProxy.client])
    do {
      let ca = try frontProxy.ca ?? createCA(name, commonName: name, for: leaves, now: now)
      return try update(leaves, ca, creates: true, now: now)
    } catch let error as FileError {
      // A read-only directory without these files is good for everything but aggregation.
      return ["cannot create the front proxy's credentials, which aggregated servers need: \(error)"]
    }
  }

  // MARK: - The CA

  private struct CA {
    var certificate: Certificate
    /// Nil for an external CA, whose key is kept elsewhere.
    var key: PrivateKey?
    /// The name of its files, without their extensions.
    var name: String
    /// All CAs in its file.
    var bundle: [Certificate] = []
  }

  private func readCA(_ name: String = "ca", now: Int64) throws -> CA? {
    let (caFile, caKeyFile) = (path(name + ".crt"), path(name + ".key"))
    let key = try readKey(caKeyFile)
    guard let bundle = try readCertificates(caFile) else { return nil }
    // During a rotation the file holds the old CA and the new one.
    let candidates = bundle.filter { certificate in key.map { certificate.matches(key: $0) } ?? true }
    guard let certificate = candidates.max(by: { $0.notAfter < $1.notAfter }) else {
      throw CredentialsError("\(caKeyFile) is not the key of \(caFile). Restore the matching file.")
    }
    if now >= certificate.notAfter, let problem = certificate.validityProblem(in: caFile, now: now) {
      throw CredentialsError(
        "the CA certificate \(problem). Renew it, or move the directory away to start with a new CA.")
    }
    return CA(certificate: certificate, key: key, name: name, bundle: bundle)
  }

  private func createCA(_ name: String, commonName: String, for leaves: [StoredLeaf], now: Int64) throws -> CA
  {
    let (caFile, caKeyFile) = (path(name + ".crt"), path(name + ".key"))
    if let orphan = leaves.first(where: \.hasCertificateFile) {
      throw CredentialsError(
        "\(caFile) is missing, but \(orphan.files.certificate) exists. Restore the CA certificate, or move the directory "
          + "away to start with a new CA.")
    }
    let made = try CertificateAuthority.make(
      commonName: commonName, now: now, key: try readKey(caKeyFile) ?? createKey(caKeyFile))
    try LeafFiles.replace(caFile, with: made.certificate.pem, mode: 0o644)
    return CA(certificate: made.certificate, key: made.key, name: name)
  }

  // MARK: - Certificates

  private func readLeaves(hosts: [String]) throws -> [StoredLeaf] {
    [
      try readLeaf(serverFile, serverKeyFile, DistinguishedName(commonName: "kube-apiserver"), hosts: hosts),
      try readLeaf(
        kubeletClientFile, kubeletClientKeyFile,
        DistinguishedName(
          commonName: "kube-apiserver-kubelet-client", organizations: ["kubeadm:cluster-admins"])),
      try readLeaf(
        administratorFile, administratorKeyFile,
        DistinguishedName(commonName: "kubernetes-admin", organizations: ["system:masters"])),
    ]
  }

  private func readLeaf(_ file: String, _ keyFile: String, _ subject: DistinguishedName, hosts: [String] = [])
    throws -> StoredLeaf
  {
    let spec = LeafSpec(
      subject: subject, names: Self.names(of: hosts), forServer: file == serverFile,
      forClient: file != serverFile)
    let leaf = try StoredLeaf(spec, in: LeafFiles(certificate: file, key: keyFile, custody: .shared))
    guard !leaf.hasMismatchedKey else {
      throw CredentialsError(
        "\(keyFile) is not the key of \(file). Restore the matching file, or remove both to get a new pair.")
    }
    return leaf
  }

  private var policy: RenewalPolicy {
    RenewalPolicy(
      lifetime == nil ? .last60Days : .afterTwoThirds, lifetime: lifetime?.seconds ?? Validity.year,
      renewsAll: renewsAll)
  }

  private func issuer(of leaf: StoredLeaf, _ ca: CA) throws -> LeafIssuer {
    guard let key = ca.key else { return LeafIssuer(nil, trusted: ca.bundle) }
    var issuer = LeafIssuer(
      CertificateAuthority(certificate: ca.certificate, key: key), trusted: lifetime == nil ? [] : ca.bundle)
    // Most programs read the CA bundle only when they start. With the cross-certificate, one that knows only the old
    // CA still verifies the server (RFC 4210, 4.4, "new with old").
    if leaf.files.certificate == serverFile, leaf.certificate?.isIssued(by: ca.certificate) != true {
      issuer.intermediates = try readCertificates(crossCertificateFile)?.filter { $0.matches(key: key) } ?? []
    }
    return issuer
  }

  private func update(_ leaves: [StoredLeaf], _ ca: CA, creates: Bool, now: Int64) throws -> [String] {
    // A corrupt file that stays must not get into a kubeconfig.
    for leaf in leaves {
      guard let problem = leaf.corruption else { continue }
      guard creates,
        case .issue = LeafDecision(leaf, issuer: try issuer(of: leaf, ca), policy: policy, now: now)
      else { throw CredentialsError(problem) }
    }
    return try [ca.certificate.validityProblem(in: path(ca.name + ".crt"), now: now)].compactMap { $0 }
      + leaves.compactMap { try update($0, ca, creates: creates, now: now) }
  }

  /// Returns a warning.
  private func update(_ found: StoredLeaf, _ ca: CA, creates: Bool, now: Int64) throws -> String? {
    let isComplete = found.certificate != nil && found.key != nil
    guard isComplete || creates else { return nil }
    var (leaf, problem) = (found, "")
    let issuer = try self.issuer(of: leaf, ca)
    let decision: LeafDecision
    do {
      decision = try leaf.ensure(issuer: issuer, policy: policy, now: now) {
        problem = Self.describe($0, of: found, now: now)
      }
    } catch let error as FileError where isComplete {
      // A read-only directory can be used for as long as its certificates last.
      return "\(problem), and renewal failed: \(error)"
    }
    switch decision {
    case .issue(.corrupt): return "\(problem), so it has been issued again"
    case .keep, .issue, .foreign(nil): return nil
    case .needsCAKey(let reason), .foreign(let reason?):
      return Self.describe(reason, of: found, now: now)
        + (ca.key == nil
          ? ", and it cannot be issued without \(path(ca.name + ".key"))"
          : "; it was not made here, so replace it yourself, or remove it and restart")
    }
  }

  private static func describe(_ reason: LeafDecision.Reason, of leaf: StoredLeaf, now: Int64) -> String {
    let file = leaf.files.certificate
    return switch reason {
    case .missing: "\(file) is missing"
    case .corrupt(let problem): problem
    case .keyMissing: "the key of \(file) is missing"
    case .otherCA: "\(file) was issued by the previous CA"
    case .lacksHosts(let hosts): "\(file) does not name \(hosts.joined(separator: ", "))"
    case .due, .revoked, .keyMismatch, .otherSubject:
      leaf.certificate?.validityProblem(in: file, now: now) ?? "\(file) is due for renewal"
    }
  }

  private static func names(of hosts: [String]) -> AlternativeNames {
    let names = AlternativeNames(
      dns: hosts.filter { IPAddress($0) == nil }, addresses: hosts.compactMap { IPAddress($0)?.bytes })
    return AlternativeNames().union(names)
  }

  // MARK: - Files

  /// Without `server`, an existing kubeconfig keeps its URL and a missing or empty one is not created.
  private func updateKubeconfig(server: String?) throws -> [String] {
    try updateKubeconfig(
      kubeconfigFile, user: "kubernetes-admin", certificateFile: administratorFile,
      keyFile: administratorKeyFile, server: server)
  }

  private func updateKubeconfig(
    _ file: String, user: String, certificateFile: String, keyFile: String, server: String?
  ) throws -> [String] {
    guard let ca = try SmallFile.readIfPresent(caFile),
      let certificate = try SmallFile.readIfPresent(certificateFile),
      let key = try SmallFile.readIfPresent(keyFile)
    else { return [] }
    let present = try SmallFile.readIfPresent(file).flatMap {
      $0.isEmpty ? nil : String(decoding: $0, as: UTF8.self)
    }
    if present != nil, try !isIssuedByCABundle(certificateFile) {
      return [
        "\(certificateFile) was not issued by \(caFile), so \(file) is left as it is. After a change "
          + "of CA, remove the certificates that the old one issued, and restart."
      ]
    }
    let kubeconfig = AdminKubeconfig(ca: ca, certificate: certificate, key: key, user: user)
    guard let text = kubeconfig.text(replacing: present, server: server), text != present else { return [] }
    do {
      try LeafFiles.replace(file, with: text, mode: 0o600)
    } catch  where present != nil {
      return ["the kubeconfig is out of date: \(error)"]
    }
    return []
  }

  private func isIssuedByCABundle(_ file: String) throws -> Bool {
    let bundle = try readCertificates(caFile) ?? []
    return try (readCertificates(file) ?? []).contains { bundle.contains(where: $0.isIssued(by:)) }
  }

  private func readCertificates(_ file: String) throws -> [Certificate]? {
    guard let pem = try SmallFile.readIfPresent(file) else { return nil }
    return try CredentialsError.parsing(file) { try Certificate.all(pem: pem) }
  }

  private func readKey(_ file: String) throws -> PrivateKey? {
    guard let pem = try SmallFile.readIfPresent(file) else { return nil }
    return try CredentialsError.parsing(file) { try PrivateKey(pem: pem) }
  }

  private func createKey(_ file: String) throws -> PrivateKey {
    let key = try PrivateKey.generateP256()
    try write(key, to: file)
    return key
  }

  private func write(_ key: PrivateKey, to file: String) throws {
    try LeafFiles.replace(file, with: key.pem, mode: 0o600)
  }
}
