/// The files and rules of TLS. Only paths are held here; the files are read, and read again, where they are used.
package struct TLSConfiguration: Hashable, Sendable {
  package enum Version: String, Hashable, Sendable, CaseIterable {
    case tls12 = "1.2"
    case tls13 = "1.3"
  }

  /// In a path, this stands for the name of the member.
  package static let namePlaceholder = "{name}"

  /// For client and metrics URLs with `https`.
  package var client: TLSSettings?
  /// For peer URLs with `https`, in both directions.
  package var peer: TLSSettings?
  /// What Tern's own clients use to reach the members: the API servers, `tern status` and the like.
  package var tools: ClientTLSFiles?
  package var minimumVersion = Version.tls12
  package var maximumVersion = Version.tls13
  /// IANA names, for TLS 1.2. If it is empty, the defaults apply.
  package var cipherSuites: [String] = []

  package init() {}

  /// Returns the configuration with the paths of one member.
  package func resolved(for member: String) -> TLSConfiguration {
    var copy = self
    copy.client = client?.resolved(for: member)
    copy.peer = peer?.resolved(for: member)
    return copy
  }
}

/// TLS on one kind of port.
package struct TLSSettings: Hashable, Sendable {
  /// A certificate that the member creates for itself, in place of `certificateFile` and `keyFile`.
  package struct SelfSigned: Hashable, Sendable {
    package var directory: String
    package var years: Int

    package init(directory: String, years: Int) {
      self.directory = directory
      self.years = years
    }
  }

  package var certificateFile: String
  package var keyFile: String
  /// Verifies the other side. If it is nil, the system's CAs do.
  package var caFile: String?
  /// Whether the handshake fails without a verified certificate.
  package var requiresClientCertificate = false
  /// Whether the common name of a verified certificate names a user, as with etcd's `--client-cert-auth`.
  package var authenticatesCommonName = false
  package var revocationListFile: String?
  /// It is used if no list is named and this one exists.
  package var defaultRevocationListFile: String?
  /// Whether a client's certificate must name the address that it connects from.
  package var checksClientAddress = false
  package var selfSigned: SelfSigned?
  /// If it is not empty, the common name of the other side must be one of these.
  package var allowedCommonNames: [String] = []
  /// If it is not empty, the certificate of the other side must be valid for one of these.
  package var allowedHostnames: [String] = []
  /// The pair that is presented when dialing, if it is not the one above.
  package var dialingCertificateFile: String?
  package var dialingKeyFile: String?
  /// Whether the port also accepts plain connections, while a cluster moves to TLS.
  package var isOptional = false

  package init(certificateFile: String, keyFile: String, caFile: String? = nil) {
    self.certificateFile = certificateFile
    self.keyFile = keyFile
    self.caFile = caFile
  }

  fileprivate func resolved(for member: String) -> TLSSettings {
    func resolve(_ path: String) -> String {
      path.split(separator: TLSConfiguration.namePlaceholder, omittingEmptySubsequences: false)
        .joined(separator: member)
    }
    var copy = self
    copy.certificateFile = resolve(certificateFile)
    copy.keyFile = resolve(keyFile)
    copy.caFile = caFile.map(resolve)
    copy.revocationListFile = revocationListFile.map(resolve)
    copy.dialingCertificateFile = dialingCertificateFile.map(resolve)
    copy.dialingKeyFile = dialingKeyFile.map(resolve)
    return copy
  }
}

/// The files with which a client verifies the members and identifies itself.
package struct ClientTLSFiles: Hashable, Sendable {
  package var caFile: String?
  package var certificateFile: String?
  package var keyFile: String?

  package init(caFile: String? = nil, certificateFile: String? = nil, keyFile: String? = nil) {
    self.caFile = caFile
    self.certificateFile = certificateFile
    self.keyFile = keyFile
  }
}
