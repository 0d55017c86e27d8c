internal import APICredentials
internal import Certificates
package import KubeObject
internal import PKI
internal import Reporting

/// What `tern certs` prints on a machine.
package struct MachineCertificateReport: Encodable, Sendable {
  private struct Entry: Encodable {
    let file: String
    let kind: String
    let commonName: String
    let hosts: [String]
    let serial: String
    /// In RFC 3339.
    let expires: String?
    let renews: String?
  }

  private let machine: String
  private let certificates: [Entry]
  private var warnings: [String]
  /// The files that are unreadable or have expired.
  package private(set) var errors: [String] = []

  package init(machine: String, _ listed: [MachineCertificate], warnings: [String], now: Timestamp) {
    self.machine = machine
    self.warnings = warnings
    certificates = listed.map {
      Entry(
        file: $0.file, kind: $0.kind.rawValue, commonName: $0.commonName, hosts: $0.hosts, serial: $0.serial,
        expires: $0.expires?.text, renews: $0.renews?.text)
    }
    for entry in listed {
      let left = entry.expires.map { $0.seconds - now.seconds } ?? 0
      if let problem = entry.problem {
        errors.append(problem.contains(entry.file) ? problem : "\(entry.file): \(problem)")
      } else if entry.kind == .ca, left < Certificate.renewalPeriod {
        self.warnings.append(
          "the CA in \(entry.file) has \(max(left, 0) / 86400) days left. Run `tern certs rotate all` on a master."
        )
      } else if left <= 0, entry.renews != nil {
        errors.append("\(entry.file) has expired. Start tern.service on a master; join a node again.")
      }
    }
  }

  package var text: String {
    var table = Table(["FILE", "COMMON NAME", "EXPIRES", "RENEWS"].map { ($0, .left) })
    for entry in certificates {
      table.add([entry.file, entry.commonName, entry.expires ?? "?", entry.renews ?? "-"])
    }
    var notes = warnings.map { "warning: " + $0 } + errors.map { "error: " + $0 }
    if certificates.contains(where: { $0.file.hasSuffix("/admin.conf") }) {
      notes.append(
        "Of the copies of admin.conf, only the ~/.kube/config that Tern has written is renewed.")
    }
    return ([table.text()] + (notes.isEmpty ? [] : [""] + notes)).joined(separator: "\n")
  }
}
