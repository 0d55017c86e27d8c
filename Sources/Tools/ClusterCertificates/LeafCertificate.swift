import Configuration
import Host
import PKI

/// A certificate that the directory should hold, as `STEM.crt` with `STEM.key`.
struct LeafCertificate {
  enum Role {
    case server, peer, client
  }

  /// Certificates start this many seconds in the past, for machines whose clocks are behind.
  static let clockSkew: Int64 = 300
  static let usersFolder = "users"

  var stem: String
  var commonName: String
  var role: Role
  var hosts: [String] = []
  /// False for a user's certificate that is only there. Once it is revoked, it is not issued again.
  var isRequested = true

  var file: String { stem + ".crt" }
  var keyFile: String { stem + ".key" }

  /// The certificates of all members, of Tern's own clients, and of the requested and the present users.
  static func all(
    of configuration: ClusterConfiguration, _ options: CertificateIssuer.Options, presentUsers: [String]
  ) throws -> [LeafCertificate] {
    var leaves = configuration.members.flatMap { member in
      let served = member.clientURLs + member.listenClientURLs + member.listenMetricsURLs
      let peered = member.peerURLs + member.listenPeerURLs
      return [
        LeafCertificate(
          stem: member.name, commonName: member.name, role: .server, hosts: hosts(served, options)),
        // A machine may dial from any of its addresses.
        LeafCertificate(
          stem: member.name + "-peer", commonName: member.name + "-peer", role: .peer,
          hosts: hosts(peered + served, options)),
      ]
    }
    leaves.append(LeafCertificate(stem: "client", commonName: "root", role: .client))
    for user in Set(options.users + presentUsers).sorted() {
      guard !user.isEmpty, !user.contains("/"), !user.utf8.contains(where: { $0 < 0x20 }) else {
        throw CommandFailure("the user name \(user.debugDescription) cannot be a file name", status: .usage)
      }
      leaves.append(
        LeafCertificate(
          stem: "\(usersFolder)/\(user)", commonName: user, role: .client,
          isRequested: options.users.contains(user)))
    }
    var stems: Set = ["ca", "ca-next", "ca-previous"]
    for leaf in leaves where !stems.insert(leaf.stem).inserted {
      throw CommandFailure(
        "two certificates would be named \(leaf.file). Rename the member, or bring your own certificates.",
        status: .configuration)
    }
    return leaves
  }

  private static func hosts(_ urls: [MemberURL], _ options: CertificateIssuer.Options) -> [String] {
    let named = urls.map { String($0.address.host.prefix { $0 != "%" }) }
    return named.filter { $0 != "0.0.0.0" && $0 != "::" } + ["localhost", "127.0.0.1", "::1"]
      + options.extraHosts
  }

  /// Whether `present` covers all hosts and is not close to its end.
  func isSatisfied(by present: Certificate, now: Int64) -> Bool {
    let names = present.alternativeNames
    let margin = min(30 * 86400, (present.notAfter - present.notBefore) / 3)
    return names.union(AlternativeNames(hosts: hosts)) == AlternativeNames().union(names)
      && now + margin < present.notAfter
  }

  /// A renewal keeps the names that were added earlier.
  func template(replacing present: Certificate?, from now: Int64, until end: Int64) -> CertificateTemplate {
    CertificateTemplate(
      subject: present?.subject ?? DistinguishedName(commonName: commonName),
      alternativeNames: AlternativeNames(hosts: hosts).union(present?.alternativeNames ?? AlternativeNames()),
      notBefore: now - Self.clockSkew, notAfter: end, forServer: role != .client, forClient: role != .server)
  }
}
