internal import Bytes
internal import Glibc
internal import KubeObject
internal import PKI

/// The keys and certificates of a cluster whose servers run from one directory: a CA, the servers'
/// certificate, one with which they reach kubelets, the key that signs service accounts' tokens, and an
/// administrator with a kubeconfig. Made where they are missing; names of files are kubeadm's.
///
/// Invariant: a file is whole or not there, and none but its owner reads a key.
package struct ClusterCredentials: Sendable {
  package let directory: String

  /// Ten years, and one: as kubeadm.
  private static let caLifetime: Int64 = 3650 * 86400
  private static let lifetime: Int64 = 365 * 86400
  /// A certificate that ends sooner is made anew at a start.
  private static let renewal: Int64 = 60 * 86400

  package init(directory: String) { self.directory = directory }

  package var caFile: String { path("ca.crt") }
  package var caKeyFile: String { path("ca.key") }
  package var serverFile: String { path("apiserver.crt") }
  package var serverKeyFile: String { path("apiserver.key") }
  package var kubeletClientFile: String { path("apiserver-kubelet-client.crt") }
  package var kubeletClientKeyFile: String { path("apiserver-kubelet-client.key") }
  package var accountKeyFile: String { path("sa.key") }
  package var administratorFile: String { path("admin.crt") }
  package var administratorKeyFile: String { path("admin.key") }
  package var kubeconfigFile: String { path("admin.conf") }

  private func path(_ name: String) -> String { directory + "/" + name }

  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  /// - server: the address that the kubeconfig names, `https://127.0.0.1:6443`.
  /// - hosts: names and addresses by which clients reach the servers.
  /// - now: seconds since 1970.
  package func ensure(server: String, hosts: [String], now: Int64) throws {
    // Servers that start at once would each make a CA of their own.
    let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if lock >= 0 { close(lock) } }
    while lock >= 0, flock(lock, LOCK_EX) != 0, errno == EINTR {}
    let ca = try ensureCA(now)
    if Files.read(accountKeyFile) == nil {
      try write(accountKeyFile, try PrivateKey.generateRSA2048().pem, isSecret: true)
    }
    let names = Self.names(of: hosts)
    try ensure(
      serverFile, serverKeyFile, ca, now,
      CertificateTemplate(
        subject: DistinguishedName(commonName: "kube-apiserver"), alternativeNames: names,
        notBefore: now - 300, notAfter: now + Self.lifetime, forServer: true))
    try ensure(
      kubeletClientFile, kubeletClientKeyFile, ca, now,
      CertificateTemplate(
        subject: DistinguishedName(
          commonName: "kube-apiserver-kubelet-client", organizations: ["kubeadm:cluster-admins"]),
        notBefore: now - 300, notAfter: now + Self.lifetime, forClient: true))
    try ensure(
      administratorFile, administratorKeyFile, ca, now,
      CertificateTemplate(
        subject: DistinguishedName(commonName: "kubernetes-admin", organizations: ["system:masters"]),
        notBefore: now - 300, notAfter: now + Self.lifetime, forClient: true))
    try writeKubeconfig(server)
  }

  private func ensureCA(_ now: Int64) throws -> CertificateAuthority {
    if let pem = Files.read(caFile), let key = Files.read(caKeyFile),
      let certificate = try Certificate.all(pem: pem).first
    {
      return CertificateAuthority(certificate: certificate, key: try PrivateKey(pem: key))
    }
    let made = try CertificateAuthority.make(
      commonName: "kubernetes", notBefore: now - 300, notAfter: now + Self.caLifetime)
    try write(caKeyFile, made.key.pem, isSecret: true)
    try write(caFile, made.certificate.pem, isSecret: false)
    return made
  }

  private func ensure(
    _ file: String, _ keyFile: String, _ ca: CertificateAuthority, _ now: Int64,
    _ template: CertificateTemplate
  ) throws {
    if let pem = Files.read(file), Files.read(keyFile) != nil,
      let present = try? Certificate.all(pem: pem).first, present.notAfter > now + Self.renewal,
      Set(present.alternativeNames.dns).isSuperset(of: template.alternativeNames.dns),
      Set(present.alternativeNames.addresses).isSuperset(of: template.alternativeNames.addresses),
      case .success = present.verify(against: [ca.certificate], now: now, usage: .any)
    {
      return
    }
    let key = try PrivateKey.generateP256()
    let certificate = try ca.issue(template, for: key.publicKey)
    try write(keyFile, key.pem, isSecret: true)
    try write(file, certificate.pem, isSecret: false)
  }

  private static func names(of hosts: [String]) -> AlternativeNames {
    var names = AlternativeNames()
    for host in hosts {
      if let address = IPAddress(host) {
        names.addresses.append(address.bytes)
      } else {
        names.dns.append(host)
      }
    }
    return names
  }

  private func writeKubeconfig(_ server: String) throws {
    func encoded(_ file: String) throws -> String {
      guard let bytes = Files.read(file) else { throw Failure(description: "cannot read \(file)") }
      return Base64.encode(bytes)
    }
    let text = """
      apiVersion: v1
      kind: Config
      clusters:
      - name: tern
        cluster:
          certificate-authority-data: \(try encoded(caFile))
          server: \(server)
      users:
      - name: kubernetes-admin
        user:
          client-certificate-data: \(try encoded(administratorFile))
          client-key-data: \(try encoded(administratorKeyFile))
      contexts:
      - name: kubernetes-admin@tern
        context:
          cluster: tern
          user: kubernetes-admin
      current-context: kubernetes-admin@tern

      """
    if Files.read(kubeconfigFile) != Array(text.utf8) { try write(kubeconfigFile, text, isSecret: true) }
  }

  private func write(_ file: String, _ text: String, isSecret: Bool) throws {
    guard Files.replace(file, Array(text.utf8), mode: isSecret ? 0o600 : 0o644) else {
      throw Failure(description: "cannot write \(file): \(String(cString: strerror(errno)))")
    }
  }
}
