internal import APICredentials
internal import Certificates
internal import Host
package import KubeClient
internal import PKI

/// A kubeconfig for a person, with a new key and a certificate of the cluster's CA. The cluster keeps no copy.
package struct IssuedKubeconfig: Sendable {
  package struct Request: Sendable {
    package var user: String
    package var groups: [String]
    /// In seconds.
    package var lifetime: Int64
    /// Nil for that of `admin.conf`.
    package var server: ServerAddress?

    package init(user: String, groups: [String], lifetime: Int64, server: ServerAddress? = nil) {
      (self.user, self.groups, self.lifetime, self.server) = (user, groups, lifetime, server)
    }

    /// RFC 5280, appendix A.1.
    private static let maxNameLength = 64

    /// Says what is wrong with it.
    package var problem: String? {
      for name in [user] + groups {
        let shown = name.debugDescription
        guard (1...Self.maxNameLength).contains(name.unicodeScalars.count),
          !name.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else { return "\(shown) must have 1 to \(Self.maxNameLength) characters, and no control characters" }
        // No binding could take the rights of system:masters or of a node away again.
        guard !name.hasPrefix("system:"), name != "kubeadm:cluster-admins" else {
          return
            "\(shown) is reserved for the cluster's own components. For an administrator, choose another "
            + "name, and bind the ClusterRole cluster-admin to it"
        }
      }
      return lifetime < 1 ? "the lifetime must be at least a second" : nil
    }
  }

  package let contents: [UInt8]
  /// In seconds since 1970.
  package let notAfter: Int64

  /// `directory` is an API server's `--cert-dir`, and `now` is in seconds since 1970.
  package init(_ request: Request, from directory: String, now: Int64) throws {
    if let problem = request.problem { throw CommandFailure(problem, status: .usage) }
    let credentials = ClusterCredentials(directory: directory)
    let bundle = try SmallFile.read(credentials.caFile)
    guard let ca = try credentials.issuer(now: now) else {
      throw CommandFailure("\(credentials.caKeyFile) is missing. Run the command where the CA's key is.")
    }
    notAfter = now + request.lifetime
    guard notAfter <= ca.certificate.notAfter else {
      let days = (ca.certificate.notAfter - now) / 86400
      throw CommandFailure("the CA expires in \(days) days. Choose a shorter lifetime.", status: .usage)
    }
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: request.user, organizations: request.groups),
      notBefore: now - Validity.backdating, notAfter: notAfter, forClient: true)
    let certificate = try ca.issue(template, for: key.publicKey)
    let config = KubeConfig(
      server: try request.server ?? KubeConfig.load(path: credentials.kubeconfigFile).servers[0],
      trust: .caBundle(.bytes(bundle)),
      identity: .init(certificate: .bytes(Array(certificate.pem.utf8)), key: .bytes(Array(key.pem.utf8))))
    contents = try config.fileContents(user: request.user)
  }
}
