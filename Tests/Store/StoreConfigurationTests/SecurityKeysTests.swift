import StoreConfiguration
import Testing

@Suite struct SecurityKeysTests {
  private func parse(_ rest: String, client: String = "\"10.0.0.1:1\"") throws(ConfigurationError)
    -> ClusterConfiguration
  {
    try ClusterConfiguration.parse(
      """
      cluster = "x"
      members = [{ name = "a", client = \(client), peer = "10.0.0.1:2", metrics = "10.0.0.1:3" }]
      \(rest)
      """)
  }

  @Test(arguments: [
    ("off", false, "http", true), ("optional", true, "http", true), ("preferred", true, "https", true),
    ("required", true, "https", false),
  ])
  func `the mode decides what is listened on, advertised and warned of`(
    mode: String, listensWithTLS: Bool, scheme: String, warns: Bool
  ) throws {
    let cluster = try parse("tls = { directory = 'c', mode = '\(mode)' }")

    let member = cluster.members[0]
    let urls = member.listenClientURLs + member.listenPeerURLs + member.listenMetricsURLs
    #expect(urls.map(\.usesTLS) == [listensWithTLS, listensWithTLS, false])
    #expect([member.clientURL, member.peerURL] == ["\(scheme)://10.0.0.1:1", "\(scheme)://10.0.0.1:2"])
    #expect(cluster.warnings(for: member).isEmpty == !warns)
  }

  @Test func `a directory supplies the files that are not named`() throws {
    let tls = try parse("tls = { directory = 'c', peer = { crl-file = '{name}.crl' } }").tls.resolved(
      for: "a")

    let files = [tls.client?.keyFile, tls.peer?.certificateFile, tls.peer?.revocationListFile]
    #expect(files == ["c/a.key", "c/a-peer.crt", "a.crl"])
    #expect(tls.client?.requiresClientCertificate == true)
    #expect(tls.tools == .init(caFile: "c/ca.crt", certificateFile: "c/client.crt", keyFile: "c/client.key"))
  }

  @Test func `all keys that the example has as comments can be used together`() throws {
    let lines = ExampleFile.text.split(separator: "\n").map {
      $0.hasPrefix("#") && !$0.hasPrefix("# ") ? $0.dropFirst() : $0
    }

    let cluster = try ClusterConfiguration.parse(lines.joined(separator: "\n"))

    #expect(cluster.snapshots == SnapshotConfiguration(directory: "/var/backups/tern"))
    #expect(cluster.quotaBytes == 8 << 30)
    #expect(cluster.autoCompaction == .periodic(.seconds(3600)))
    #expect(
      cluster.auth.token == .jwt(.init(method: .es256, privateKeyFile: "jwt.key", publicKeyFile: "jwt.pub")))
  }

  @Test func `a wildcard that is advertised on purpose is accepted`() throws {
    let cluster = try parse("", client: "'0.0.0.0:1', advertise-client = '0.0.0.0:1'")

    #expect(cluster.members[0].clientURL == "http://0.0.0.0:1")
  }

  @Test(arguments: [(1, "new", 0), (2, "new", 1), (2, "existing", 0)])
  func `an even number of founders is only warned of`(count: Int, last: String, warnings: Int) throws {
    let members = (1...count).map {
      "[[members]]\nname = 'm\($0)'\nclient = '[::1]:1\($0)'\npeer = '[::1]:2\($0)'\nmetrics = '[::1]:3\($0)'\n"
    }

    let cluster = try ClusterConfiguration.parse(
      "cluster = 'x'\n\(members.joined())initial-cluster-state = '\(last)'")

    #expect(cluster.warnings(for: cluster.members[0]).count == warnings)
  }

  @Test(arguments: [
    ("[tls]", "'h:1'", "tls.directory"),
    ("tls.directory = 'c'", "'http://h:1'", "members[0].client"),
    ("tls = { directory = 'c', mode = 'optional' }", "'0.0.0.0:1'", "members[0].advertise-client"),
    ("", "[]", "members[0].client"),
    ("", "['h:1', 'h:1']", "members[0].client"),
    ("tls.client = { cert-file = 'a' }", "'h:1'", "tls.client.key-file"),
    ("tls.peer = { cert-file = 'a', key-file = 'b', client-cert-auth = true }", "'h:1'", "tls.peer.ca-file"),
    (
      "tls.peer = { cert-file = 'a', key-file = 'b', allowed-hostnames = 'h' }", "'h:1'",
      "tls.peer.allowed-hostnames"
    ),
    ("tls = { directory = 'c', peer.allowed-common-names = [] }", "'h:1'", "tls.peer.allowed-common-names"),
    ("tls = { directory = 'c', tools.cert-file = 'a' }", "'h:1'", "tls.tools.key-file"),
    ("tls = { directory = 'c', min-version = '1.3', max-version = '1.2' }", "'h:1'", "tls.max-version"),
    ("auth = { token = 'jwt', jwt-method = 'RS256' }", "'h:1'", "auth.jwt-private-key-file"),
    ("auth.jwt-method = 'RS256'", "'h:1'", "auth.jwt-method"),
    ("auth.bcrypt-cost = 3", "'h:1'", "auth.bcrypt-cost"),
    ("compaction = { keep = '1h', keep-revisions = 5 }", "'h:1'", "compaction"),
  ])
  func `a mistake is reported once, with its key`(rest: String, client: String, key: String) {
    let error = #expect(throws: ConfigurationError.self) { try parse(rest, client: client) }

    #expect(error?.issues.map(\.key) == [key])
  }
}
