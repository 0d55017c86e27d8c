import Certificates
import Host
import PKI
import StoreConfiguration

/// A certificate that the directory should hold, as `STEM.crt` with `STEM.key`.
struct LeafCertificate {
  enum Role {
    case server, peer, client
  }

  static let usersFolder = "users"

  var stem: String
  var commonName: String
  var role: Role
  var hosts: [String] = []
  /// False for a user's certificate that is only there. Once it is revoked, it is not issued again.
  var isRequested = true

  var file: String { stem + ".crt" }
  var keyFile: String { stem + ".key" }

  /// The certificates of all members, of Tern's own clients, and of the requested users.
  static func all(
    of configuration: ClusterConfiguration, _ options: CertificateIssuer.Options
  ) throws -> [LeafCertificate] {
    let members = configuration.members.flatMap { member in
      let served = member.clientURLs + member.listenClientURLs + member.listenMetricsURLs
      let peered = member.peerURLs + member.listenPeerURLs
      // A machine may dial from any of its addresses.
      return pair(
        ofMember: member.name, served: served.map(\.address.host),
        peered: (peered + served).map(\.address.host),
        options)
    }
    return try all(members: members, options)
  }

  static func pair(
    ofMember name: String, served: [String], peered: [String], _ options: CertificateIssuer.Options
  ) -> [LeafCertificate] {
    [
      LeafCertificate(stem: name, commonName: name, role: .server, hosts: hosts(served, options)),
      LeafCertificate(
        stem: name + "-peer", commonName: name + "-peer", role: .peer, hosts: hosts(peered, options)),
    ]
  }

  static func all(members: [LeafCertificate], _ options: CertificateIssuer.Options) throws
    -> [LeafCertificate]
  {
    let client = LeafCertificate(stem: "client", commonName: "root", role: .client)
    let leaves = try members + [client] + Set(options.users).sorted().map { try user($0, isRequested: true) }
    var stems: Set = ["ca", "ca-next", "ca-previous"]
    for leaf in leaves where !stems.insert(leaf.stem).inserted {
      throw CommandFailure(
        "two certificates would be named \(leaf.file). Rename the member, or bring your own certificates.",
        status: .configuration)
    }
    return leaves
  }

  /// Adds the users who have a certificate already. All users come last, in the order of their names.
  static func adding(presentUsers: [String], to requested: [LeafCertificate]) throws -> [LeafCertificate] {
    let present = try Set(presentUsers).map { try user($0, isRequested: false) }
    let all = requested + present.filter { user in !requested.contains { $0.stem == user.stem } }
    return all.filter { !$0.isUser } + all.filter(\.isUser).sorted { $0.stem < $1.stem }
  }

  private var isUser: Bool { stem.hasPrefix(Self.usersFolder + "/") }

  private static func user(_ name: String, isRequested: Bool) throws -> LeafCertificate {
    guard !name.isEmpty, !name.contains("/"), !name.utf8.contains(where: { $0 < 0x20 }) else {
      throw CommandFailure("the user name \(name.debugDescription) cannot be a file name", status: .usage)
    }
    return LeafCertificate(
      stem: "\(usersFolder)/\(name)", commonName: name, role: .client, isRequested: isRequested)
  }

  private static func hosts(_ given: [String], _ options: CertificateIssuer.Options) -> [String] {
    let named = given.map { String($0.prefix { $0 != "%" }) }
    return named.filter { $0 != "0.0.0.0" && $0 != "::" } + ["localhost", "127.0.0.1", "::1"]
      + options.extraHosts
  }

  func read(in directory: CertificateDirectory) throws -> StoredLeaf {
    let spec = LeafSpec(
      subject: DistinguishedName(commonName: commonName), names: AlternativeNames(hosts: hosts),
      forServer: role != .client, forClient: role != .server)
    return try StoredLeaf(
      spec,
      in: LeafFiles(certificate: directory.path(file), key: directory.path(keyFile), custody: .distributed))
  }
}
