internal import Glibc
internal import Host
internal import KubeObject
package import PKI

/// The directory of `--cert-dir`: a CA, the serving certificate, a client certificate for kubelets, the key
/// that signs service account tokens, an administrator with a kubeconfig, and the front proxy's CA and client
/// certificate. The file names are kubeadm's.
///
/// Invariants: a key or a CA certificate is never replaced. Another certificate is replaced only if it was
/// made here, which means that this CA issued it for the common name that Tern uses. With a `lifetime`, every
/// CA of the bundle counts as this one. Files are written atomically, and only their owner can read keys.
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

  /// Ten years and one year, as in kubeadm.
  private static let caLifetime: Int64 = 3650 * 86400
  private static let defaultLifetime: Int64 = 365 * 86400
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
    let leaves = try readLeaves(hosts: hosts, now: now)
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
    let leaf = try readLeaf(path(name + ".crt"), path(name + ".key"), subject, now: now)
    let file = path(name + ".conf")
    let warnings =
      try update([leaf], ca, creates: true, now: now)
      + updateKubeconfig(file, user: user, certificateFile: leaf.file, keyFile: leaf.keyFile, server: server)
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
      try update(readLeaves(hosts: hosts, now: now), ca, creates: false, now: now)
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
        let leaf = try readLeaf(path(name + ".crt"), path(name + ".key"), subject, now: now)
        return try update([leaf], ca, creates: false, now: now)
          + updateKubeconfig(
            path(name + ".conf"), user: user, certificateFile: leaf.file, keyFile: leaf.keyFile, server: nil)
      } catch {
        return ["cannot renew \(path(name + ".conf")): \(error)"]
      }
    }
  }

  // MARK: - The front proxy

  /// The front proxy has a CA of its own, so that no user's certificate can name another user in a header.
  private typealias FrontProxy = (ca: CA?, client: Leaf)

  private func readFrontProxy(now: Int64) throws -> FrontProxy {
    let subject = DistinguishedName(commonName: Self.frontProxyName)
    return (
      try readCA(Self.frontProxyCA, now: now),
      try readLeaf(frontProxyClientFile, frontProxyClientKeyFile, subject, now: now)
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

  private func createCA(_ name: String, commonName: String, for leaves: [Leaf], now: Int64) throws -> CA {
    let (caFile, caKeyFile) = (path(name + ".crt"), path(name + ".key"))
    if let orphan = leaves.first(where: { !$0.chain.isEmpty }) {
      throw CredentialsError(
        "\(caFile) is missing, but \(orphan.file) exists. Restore the CA certificate, or move the directory "
          + "away to start with a new CA.")
    }
    let made = try CertificateAuthority.make(
      commonName: commonName, notBefore: now - CertificateLifetime.backdating,
      notAfter: now + Self.caLifetime,
      key: try readKey(caKeyFile) ?? createKey(caKeyFile))
    try write(made.certificate.pem, to: caFile, mode: 0o644)
    return CA(certificate: made.certificate, key: made.key, name: name)
  }

  // MARK: - Certificates

  /// A certificate that the directory should have, and what its files hold.
  private struct Leaf {
    var file: String
    var keyFile: String
    var template: CertificateTemplate
    var chain: [Certificate]
    var key: PrivateKey?
  }

  private func readLeaves(hosts: [String], now: Int64) throws -> [Leaf] {
    [
      try readLeaf(
        serverFile, serverKeyFile, DistinguishedName(commonName: "kube-apiserver"), hosts: hosts, now: now),
      try readLeaf(
        kubeletClientFile, kubeletClientKeyFile,
        DistinguishedName(
          commonName: "kube-apiserver-kubelet-client", organizations: ["kubeadm:cluster-admins"]), now: now),
      try readLeaf(
        administratorFile, administratorKeyFile,
        DistinguishedName(commonName: "kubernetes-admin", organizations: ["system:masters"]), now: now),
    ]
  }

  private func readLeaf(
    _ file: String, _ keyFile: String, _ subject: DistinguishedName, hosts: [String] = [], now: Int64
  ) throws -> Leaf {
    let chain = try readCertificates(file) ?? []
    let key = try readKey(keyFile)
    if let key, chain.first?.matches(key: key) == false {
      throw CredentialsError(
        "\(keyFile) is not the key of \(file). Restore the matching file, or remove both to get a new pair.")
    }
    let template = CertificateTemplate(
      subject: subject, alternativeNames: Self.names(of: hosts),
      notBefore: now - CertificateLifetime.backdating,
      notAfter: now + (lifetime?.seconds ?? Self.defaultLifetime), forServer: file == serverFile,
      forClient: file != serverFile)
    return Leaf(file: file, keyFile: keyFile, template: template, chain: chain, key: key)
  }

  private func update(_ leaves: [Leaf], _ ca: CA, creates: Bool, now: Int64) throws -> [String] {
    let (caFile, caKeyFile) = (path(ca.name + ".crt"), path(ca.name + ".key"))
    var warnings = [ca.certificate.validityProblem(in: caFile, now: now)].compactMap { $0 }
    for leaf in leaves {
      let isComplete = !leaf.chain.isEmpty && leaf.key != nil
      guard isComplete || creates, let problem = problem(of: leaf, ca, now: now) else { continue }
      guard let caKey = ca.key else {
        warnings.append("\(problem), and it cannot be issued without \(caKeyFile)")
        continue
      }
      if let present = leaf.chain.first,
        !(present.isIssued(by: ca.certificate) || isOfPreviousCA(present, ca))
          || present.subject.commonName != leaf.template.subject.commonName
      {
        warnings.append("\(problem); it was not made here, so replace it yourself, or remove it and restart")
        continue
      }
      do {
        try issue(leaf, by: CertificateAuthority(certificate: ca.certificate, key: caKey))
      } catch let error as FileError where isComplete {
        // A read-only directory can be used for as long as its certificates last.
        warnings.append("\(problem), and renewal failed: \(error)")
      }
    }
    return warnings
  }

  private func isOfPreviousCA(_ certificate: Certificate, _ ca: CA) -> Bool {
    lifetime != nil && ca.key != nil && !certificate.isIssued(by: ca.certificate)
      && ca.bundle.contains(where: certificate.isIssued(by:))
  }

  /// Why the certificate has to be issued, or nil if it need not be.
  private func problem(of leaf: Leaf, _ ca: CA, now: Int64) -> String? {
    guard let present = leaf.chain.first else { return "\(leaf.file) is missing" }
    guard leaf.key != nil else { return "the key of \(leaf.file) is missing" }
    let problem = present.validityProblem(in: leaf.file, now: now)
    if renewsAll || lifetime?.isDue(present, now: now) ?? (problem != nil) {
      return problem ?? "\(leaf.file) is due for renewal"
    }
    if isOfPreviousCA(present, ca) { return "\(leaf.file) was issued by the previous CA" }
    let wanted = leaf.template.alternativeNames
    let missing =
      wanted.dns.filter { !present.matches(host: $0) && !present.alternativeNames.dns.contains($0) }
      + wanted.addresses.filter { !present.alternativeNames.addresses.contains($0) }
      .compactMap { IPAddress(bytes: $0)?.text }
    return missing.isEmpty ? nil : "\(leaf.file) does not name \(missing.joined(separator: ", "))"
  }

  /// A renewal keeps the key, so that it changes one file and no reader sees a mismatched pair. It keeps the
  /// names too, because other servers that share the directory depend on theirs.
  private func issue(_ leaf: Leaf, by ca: CertificateAuthority) throws {
    var template = leaf.template
    if let present = leaf.chain.first {
      template.subject = present.subject
      template.alternativeNames = present.alternativeNames.union(template.alternativeNames)
      template.forServer = template.forServer || present.allowsServer == true
      template.forClient = template.forClient || present.allowsClient == true
    }
    let key = try leaf.key ?? createKey(leaf.keyFile)
    let keepsCA = leaf.chain.first?.isIssued(by: ca.certificate) ?? false
    let rest = keepsCA ? Array(leaf.chain.dropFirst()) : try crossCertificates(after: leaf, of: ca)
    let chain = [try ca.issue(template, for: key.publicKey)] + rest
    try write(chain.map(\.pem).joined(), to: leaf.file, mode: 0o644)
  }

  /// Most programs read the CA bundle only when they start. With this certificate, one that knows only the old
  /// CA still verifies the server (RFC 4210, 4.4, "new with old").
  private func crossCertificates(after leaf: Leaf, of ca: CertificateAuthority) throws -> [Certificate] {
    guard leaf.file == serverFile else { return [] }
    return try readCertificates(crossCertificateFile)?.filter { $0.matches(key: ca.key) } ?? []
  }

  private static func names(of hosts: [String]) -> AlternativeNames {
    let names = AlternativeNames(
      dns: hosts.filter { IPAddress($0) == nil }, addresses: hosts.compactMap { IPAddress($0)?.bytes })
    return AlternativeNames().union(names)
  }

  // MARK: - Files

  /// Without `server`, an existing kubeconfig keeps its URL and a missing one is not created.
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
    let present = try SmallFile.readIfPresent(file).map { String(decoding: $0, as: UTF8.self) }
    if present != nil, try !isIssuedByCABundle(certificateFile) {
      return [
        "\(certificateFile) was not issued by \(caFile), so \(file) is left as it is. After a change "
          + "of CA, remove the certificates that the old one issued, and restart."
      ]
    }
    let kubeconfig = AdminKubeconfig(ca: ca, certificate: certificate, key: key, user: user)
    guard let text = kubeconfig.text(replacing: present, server: server), text != present else { return [] }
    do {
      try write(text, to: file, mode: 0o600)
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

  private func write(_ key: PrivateKey, to file: String) throws { try write(key.pem, to: file, mode: 0o600) }

  /// A symbolic link stays, and its target is replaced. A file that root renews keeps its owner.
  private func write(_ text: String, to file: String, mode: UInt32) throws {
    let path = Directories.absolute(file)
    var before = stat()
    let hasOwner = stat(path, &before) == 0
    try SmallFile.replace(path, with: Array(text.utf8), mode: mode)
    if hasOwner, geteuid() == 0 { lchown(path, before.st_uid, before.st_gid) }
  }
}
