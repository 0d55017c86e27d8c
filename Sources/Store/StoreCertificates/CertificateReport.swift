import PKI
import Primitives
import Reporting

/// What a certificate directory holds after a run, and what the run did.
package struct CertificateReport: Encodable, Sendable {
  package enum Action: String, Encodable, Sendable {
    case created, updated, kept, revoked
    /// It was not issued by this directory's CA, so it is left alone.
    case foreign
  }

  package struct Entry: Encodable, Sendable {
    package var file: String
    package var action: Action
    package var commonName: String
    package var hosts: [String]
    package var serial: String
    /// In RFC 3339.
    package var expires: String

    init(_ file: String, _ certificate: Certificate, _ action: Action) {
      self.file = file
      self.action = action
      commonName = certificate.subject.commonName
      hosts = certificate.alternativeNames.hosts
      serial = Hex.encode(certificate.serial)
      expires = RFC3339.text(seconds: Int64(certificate.notAfter))
    }
  }

  package var directory: String
  package var certificates: [Entry]

  package var text: String {
    var table = Table(["FILE", "ACTION", "COMMON NAME", "EXPIRES", "HOSTS"].map { ($0, .left) })
    for entry in certificates {
      table.add([
        entry.file, entry.action.rawValue, entry.commonName, String(entry.expires.prefix(10)),
        entry.hosts.joined(separator: ", "),
      ])
    }
    return table.text()
  }
}

extension CertificateReport {
  /// Reads the certificates of an existing directory, and changes nothing.
  package init(listing path: String) throws {
    let directory = try CertificateDirectory(path)
    let users = LeafCertificate.usersFolder
    let stems = try directory.stems(in: ".") + directory.stems(in: users).map { "\(users)/\($0)" }
    let entries = try stems.map { $0 + ".crt" }.flatMap { file in
      try (directory.certificates(file) ?? []).map { Entry(file, $0, .kept) }
    }
    self.init(directory: path, certificates: entries)
  }
}
