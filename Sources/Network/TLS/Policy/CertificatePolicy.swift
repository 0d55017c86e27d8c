internal import PKI

/// Which of the certificates that a trusted CA has issued are accepted. With both lists empty, all are.
package struct AllowedNames: Hashable, Sendable {
  package var commonNames: [String]
  /// Host names or IP addresses, one of which the certificate's alternative names must cover.
  package var hostnames: [String]

  package init(commonNames: [String] = [], hostnames: [String] = []) {
    self.commonNames = commonNames
    self.hostnames = hostnames
  }

  var isEmpty: Bool { commonNames.isEmpty && hostnames.isEmpty }

  func objection(to certificate: Certificate) -> String? {
    // Strings compare equal across Unicode normalization, which a CA need not know of.
    let name = certificate.subject.commonName.utf8
    if !commonNames.isEmpty, !commonNames.contains(where: { $0.utf8.elementsEqual(name) }) {
      return "its common name is not allowed"
    }
    let isNamed = hostnames.contains { certificate.matches(ip: $0) || certificate.matches(host: $0) }
    return hostnames.isEmpty || isNamed ? nil : "it names none of the allowed hosts"
  }
}

/// What a peer's certificate must satisfy beyond a valid chain.
struct CertificatePolicy: Sendable {
  var allowed: AllowedNames
  var revoked: RevocationList
  var requiresServerUsage = false

  func objection(toLeaf leaf: Certificate) -> String? {
    if requiresServerUsage, leaf.allowsServer == false {
      return "it is a client's certificate, not a member's"
    }
    return allowed.objection(to: leaf)
  }
}

extension Certificate {
  /// Names the certificate in a message. Anybody may have written it, so the text is escaped and bounded.
  var summary: String {
    func quoted(_ text: String) -> String { String(text.unicodeScalars.prefix(200)).debugDescription }
    let hosts = alternativeNames.hosts.joined(separator: ", ")
    return "the certificate of \(quoted(subject.commonName))" + (hosts.isEmpty ? "" : " for \(quoted(hosts))")
      + " (issuer \(quoted(issuer.commonName)), serial \(Hex.encode(serial.prefix(20))))"
  }
}
