import EtcdFlags
import StoreConfiguration
import Testing

/// Words of the form `ETCD_X=y` are variables, as in a shell.
private func invocation(_ line: String, file: String = "") throws(EtcdFlagError) -> EtcdInvocation {
  let words = line.split(separator: " ").map(String.init)
  let variables = words.filter { $0.hasPrefix("ETCD_") }.map {
    $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
  }
  return try EtcdInvocation(
    arguments: words.filter { !$0.hasPrefix("ETCD_") },
    environment: Dictionary(uniqueKeysWithValues: variables.map { ($0[0], $0[1]) })
  ) { _ in file }
}

private func settings(_ line: String, file: String = "") throws -> EtcdSettings {
  guard case .serve(let settings) = try invocation(line, file: file) else { throw CancellationError() }
  return settings
}

/// The settings as lines of text, so that a table can name one.
private func facts(_ settings: EtcdSettings) -> [String] {
  let (cluster, member) = (settings.configuration, settings.member)
  func tls(_ port: TLSSettings?) -> String {
    guard let port else { return "none" }
    return "\(port.selfSigned?.directory ?? port.certificateFile) required=\(port.requiresClientCertificate) "
      + "user=\(port.authenticatesCommonName) address=\(port.checksClientAddress) \(port.allowedCommonNames)"
  }
  let timing = [cluster.timing.heartbeatInterval, cluster.timing.electionTimeout].map {
    $0 / .milliseconds(1)
  }
  let compaction =
    switch cluster.autoCompaction {
    case .periodic(let time): "\(time)"
    case .revision(let count): "\(count) revisions"
    case nil: "none"
    }
  return [
    "directory \(settings.dataDirectory)", "listen \(member.listenClientURLs)",
    "metrics \(member.listenMetricsURLs)", "advertise \(member.clientURLs)",
    "members \(cluster.members.map { "\($0.name)=\($0.peerURL)" }.joined(separator: ","))",
    "founders \(cluster.founders.count)", "timing \(timing)", "quota \(cluster.quotaBytes ?? -1)",
    "compaction \(compaction)", "progress \(cluster.progressNotifyInterval ?? .zero)",
    "strict \(cluster.checksReconfigurationStrictly)", "client \(tls(cluster.tls.client))",
    "peer \(tls(cluster.tls.peer))", "ttl \(cluster.auth.tokenTTL)",
    "keepalive \(cluster.keepaliveInterval ?? .zero) \(cluster.keepaliveTimeout ?? .zero)",
    "request \(cluster.limits.maxRequestBytes)",
    "log \(cluster.logging.level) \(cluster.logging.format) \(settings.logOutput)",
    "warnings \(settings.warnings.count)", "bootstrap \(settings.bootstrapError?.origin ?? "fine")",
  ]
}

@Suite struct EtcdInvocationTests {
  static let meanings: [(String, String)] = [
    ("", "directory default.etcd; listen [http://127.0.0.1:2379]; advertise [http://localhost:2379]"),
    ("", "members default=http://localhost:2380; quota 2147483648; timing [20.0, 100.0]; warnings 0"),
    ("-name a", "directory a.etcd"), ("--name=a --name b --", "directory b.etcd"),
    ("--name --debug", "directory --debug.etcd"),
    ("ETCD_DATA_DIR=/d ETCD_VERSION=3", "directory /d; warnings 0"),
    ("ETCD_NAME= --name a", "directory a.etcd"), ("--strict-reconfig-check=F", "strict false"),
    ("--quota-backend-bytes 0x10_00", "quota 4096"), ("--quota-backend-bytes=010", "quota 8"),
    ("--quota-backend-bytes -1", "quota -1"), ("--heartbeat-interval 50", "timing [50.0, 1000.0]"),
    ("--election-timeout 5000", "timing [100.0, 5000.0]"),
    ("--auto-compaction-retention 2", "compaction 7200.0 seconds"),
    ("--auto-compaction-retention 1m30s", "compaction 90.0 seconds"),
    ("--auto-compaction-retention 9 --auto-compaction-mode revision", "compaction 9 revisions"),
    ("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s", "progress 5.0 seconds"),
    ("--max-request-bytes 999999999", "request 67108864; warnings 1"),
    ("--snapshot-count=1 -vv --feature-gates=InitialCorruptCheck=true --enable-v2 ETCD_NEW=1", "warnings 1"),
    (
      "--listen-client-urls unix://a:1,unix:///s,http://[::1]:0",
      "listen [unix://a:1, unix:///s, http://[::1]:0]"
    ),
    ("--listen-client-http-urls http://h:1", "listen [http://127.0.0.1:2379, http://h:1]; metrics []"),
    (
      "--listen-client-http-urls http://h:1 --enable-grpc-gateway=false",
      "listen [http://127.0.0.1:2379]; metrics [http://h:1]"
    ),
    ("--listen-client-urls http://0.0.0.0:1", "advertise [http://localhost:1]; warnings 1"),
    ("--log-level warn --log-format console --log-output stdout", "log warning text standardOutput"),
    ("--log-outputs stderr,/l", "log info json file(\"/l\"); warnings 1"),
    (
      "--grpc-keepalive-interval 1ms --grpc-keepalive-timeout 3s",
      "keepalive 1.0 seconds 3.0 seconds; warnings 0"
    ),
    ("--advertise-client-urls http://0.0.0.0:0", "advertise [http://0.0.0.0:0]"),
    ("--auth-token-ttl 7", "ttl 7.0 seconds"),
    ("--auth-token jwt,priv-key=k,sign-method=ES256,ttl=1m", "ttl 60.0 seconds"),
    (
      "--cert-file c --key-file k --trusted-ca-file a",
      "client c required=true user=false address=false []; warnings 1"
    ),
    ("--cert-file c --key-file k --client-cert-auth", "client c required=true user=true address=false []"),
    ("--peer-cert-allowed-cn x", "peer none; warnings 1"),
    ("--peer-auto-tls --data-dir d", "peer d/fixtures/peer required=false user=false address=true []"),
    ("--name b --initial-cluster b=http://h:2,a=http://h:1", "members a=http://h:1,b=http://h:2; founders 2"),
    (
      "--name a --initial-cluster a=http://h:1,b=http://h:2 --initial-cluster-state existing",
      "founders 0; bootstrap fine"
    ),
    (
      "--name a --initial-cluster a=http://h:1 --initial-advertise-peer-urls http://10.0.0.1:1",
      "bootstrap fine"
    ),
    ("--initial-cluster a=http://h:1", "bootstrap --initial-cluster; founders 0"),
    ("--initial-cluster default=http://h:1,b=http://h:1", "bootstrap --initial-cluster"),
    ("--initial-cluster-state existing", "bootstrap --initial-cluster"),
    (
      "--initial-cluster default=http://h:1 --initial-advertise-peer-urls http://h:2",
      "bootstrap --initial-advertise-peer-urls"
    ),
    ("ETCD_DISCOVERY_SRV=example.org", "bootstrap ETCD_DISCOVERY_SRV; founders 0"),
  ]

  @Test(arguments: meanings)
  func `flags mean what they mean to etcd`(line: String, expected: String) throws {
    let found = facts(try settings(line))

    for fact in expected.split(separator: "; ") { #expect(found.contains(String(fact))) }
  }

  static let mistakes: [(String, String)] = [
    ("--nmae a", "--nmae: is not a flag of etcd. Did you mean --name?"), ("---name a", "---name: is not"),
    ("--name", "--name: needs a value"), ("--debug false", "'false': is not a flag. Write a boolean as"),
    ("grpc-proxy start", "grpc-proxy: Tern has no"), ("--client-cert-auth=yes", "--client-cert-auth: 'yes'"),
    ("--client-cert-auth=", "--client-cert-auth: ''"), ("--max-txn-ops -1", "--max-txn-ops: '-1'"),
    ("--snapshot-count 99999999999999999999", "--snapshot-count: '9"),
    ("--corrupt-check-time 5", "--corrupt-check-time: '5'"),
    ("ETCD_NAME=a --name a", "ETCD_NAME: conflicts with --name"), ("ETCD_MAX_WALS=x", "ETCD_MAX_WALS: 'x'"),
    ("--listen-peer-urls localhost:1", "--listen-peer-urls: 'l"),
    ("--listen-peer-urls unix://a", "--listen-peer-urls: 'u"),
    ("--listen-client-urls https://h:1", "--cert-file: is missing"),
    ("--listen-metrics-urls https://h:1", "--cert-file: is missing"),
    ("--config-file f --client-cert-auth", "--client-cert-auth: would restrict nobody"),
    ("--config-file f ETCD_PEER_CRL_FILE=c", "ETCD_PEER_CRL_FILE: would restrict nobody"),
    ("--peer-key-file k", "--peer-cert-file: is missing"),
    ("--peer-auto-tls --peer-cert-allowed-cn x", "--peer-cert-allowed-cn: would restrict nobody"),
    ("--tls-min-version TLS1.1", "--tls-min-version: 'TLS1.1'"),
    ("--tls-min-version TLS1.3 --cipher-suites X", "--cipher-suites: applies only"),
    ("--auth-token jwt,sign-method=none,priv-key=k", "--auth-token: is not valid"),
    ("--heartbeat-interval 500", "--heartbeat-interval: must be from 1 to 200"),
    ("--auto-compaction-mode revision --auto-compaction-retention 1h", "--auto-compaction-retention: '1h'"),
    ("--feature-gates Nope=true", "--feature-gates: 'Nope=true'"), ("--proxy on", "--proxy: the proxy"),
  ]

  @Test(arguments: mistakes)
  func `a mistake names its flag`(line: String, start: String) {
    let error = #expect(throws: EtcdFlagError.self) { try invocation(line) }

    #expect(error?.description.prefix(start.count) == start[...])
  }

  static let files: [(String, String)] = [
    ("", "directory default.etcd; warnings 1"),
    ("---\nname: a\n---\n# The end.\n", "directory a.etcd"),
    ("Name: a\r\ndata-dir: ~\r\nwal-dir:\r\n", "directory a.etcd"),
    (
      #"{"quota-backend-bytes": 8.589934592e+09, "strict-reconfig-check": no}"#,
      "quota 8589934592; strict false"
    ),
    ("watch-progress-notify-interval: 5000000000\nnovelty: 1", "progress 5.0 seconds; warnings 2"),
    ("name: a\ninitial-cluster: >\n  a=http://h:1,\n  b=http://h:2\n", "members a=http://h:1,b=http://h:2"),
    (
      "peer-transport-security: {cert-file: c, key-file: k, peer-client-cert-auth: true, allowed-cn: [x, y]}",
      #"peer c required=true user=true address=true ["x", "y"]"#
    ),
    ("discovery-config: {endpoints: [e], secure: {cert: c}}", "bootstrap f:1: discovery-config.endpoints"),
  ]

  @Test(arguments: files)
  func `a file replaces flags and variables`(file: String, expected: String) throws {
    let found = facts(try settings("--name other ETCD_DATA_DIR=/d ETCD_CONFIG_FILE=f", file: file))

    for fact in expected.split(separator: "; ") { #expect(found.contains(String(fact))) }
  }

  @Test(arguments: [
    ("ETCD_NAME=a", "f:1: is not a YAML mapping"), ("a: 1\n\tb: 2", "f:2: invalid YAML"),
    ("name: a\nName: b", "f:2: repeats the key 'Name' of line 1"),
    ("peer-transport-security: {auto-tls: true}\npeer-transport-security:", "f:2: repeats"),
    ("client-transport-security:\n  client-cert-auth: true\n  client-cert-auth: false", "f:3: repeats"),
    (
      "client-transport-security: {client-cert-auth: true}\nclient-cert-auth: no",
      "f:2: client-cert-auth: contradicts"
    ),
    ("name: a\n---\nclient-cert-auth: true", "f:3: begins a second"),
    ("---\n---\nname: a", "f:3: begins a second"),
    ("<<: {name: a}", "f:1: has a merge key"), ("allowed-cn: a", "f:1: allowed-cn: is not"),
    ("tls_min_version: TLS1.3", "f:1: tls_min_version: is not"),
    ("tls: {trusted-ca-file: a}", "f:1: tls.trusted-ca-file: is not"),
    (
      "peer-transport-security: {allowed-cn: ['a, b']}", "f:1: peer-transport-security.allowed-cn: has a name"
    ),
    ("a: &x 1\nb: *x", "f:2: has an alias"), ("a: [[1]]", "f:1: has a list"),
    ("a: {b: {c: {d: {e: 1}}}}", "f:1: is nested"), ("\nmax-txn-ops: many", "f:2: max-txn-ops: 'many'"),
    ("client-transport-security:\n  client-auth: true", "f:2: client-transport-security.client-auth: is not"),
  ])
  func `a mistake in a file names its line`(file: String, start: String) {
    let error = #expect(throws: EtcdFlagError.self) { try invocation("--config-file f", file: file) }

    #expect(error?.description.prefix(start.count) == start[...])
  }

  @Test func `a password reaches no message`() throws {
    let settings = try settings("--discovery-password=hunter2 ETCD_ROOT_PASSWORD=hunter2")

    #expect(settings.warnings.map { $0.contains("hunter2") } == [false])
  }
}
