/// The flags of etcd 3.4 to 3.7 that have an effect here. `IgnoredFlags` has the others.
enum Flag: String, CaseIterable {
  case name
  case dataDir = "data-dir"
  case configFile = "config-file"
  case version
  case listenClientURLs = "listen-client-urls"
  case listenClientHTTPURLs = "listen-client-http-urls"
  case listenPeerURLs = "listen-peer-urls"
  case listenMetricsURLs = "listen-metrics-urls"
  case advertiseClientURLs = "advertise-client-urls"
  case initialAdvertisePeerURLs = "initial-advertise-peer-urls"
  case initialCluster = "initial-cluster"
  case initialClusterState = "initial-cluster-state"
  case initialClusterToken = "initial-cluster-token"
  case forceNewCluster = "force-new-cluster"
  case strictReconfigCheck = "strict-reconfig-check"
  case withdrawIfNotReady = "withdraw-if-not-ready"
  case heartbeatInterval = "heartbeat-interval"
  case electionTimeout = "election-timeout"
  case quotaBackendBytes = "quota-backend-bytes"
  case maxRequestBytes = "max-request-bytes"
  case maxTxnOps = "max-txn-ops"
  case maxConcurrentStreams = "max-concurrent-streams"
  case grpcKeepaliveInterval = "grpc-keepalive-interval"
  case grpcKeepaliveTimeout = "grpc-keepalive-timeout"
  case autoCompactionMode = "auto-compaction-mode"
  case autoCompactionRetention = "auto-compaction-retention"
  case watchProgressNotifyInterval = "watch-progress-notify-interval"
  case corruptCheckTime = "corrupt-check-time"
  case certFile = "cert-file"
  case keyFile = "key-file"
  case trustedCAFile = "trusted-ca-file"
  case clientCertAuth = "client-cert-auth"
  case clientCRLFile = "client-crl-file"
  case clientCertAllowedCN = "client-cert-allowed-cn"
  case clientCertAllowedHostname = "client-cert-allowed-hostname"
  case autoTLS = "auto-tls"
  case peerCertFile = "peer-cert-file"
  case peerKeyFile = "peer-key-file"
  case peerClientCertFile = "peer-client-cert-file"
  case peerClientKeyFile = "peer-client-key-file"
  case peerTrustedCAFile = "peer-trusted-ca-file"
  case peerClientCertAuth = "peer-client-cert-auth"
  case peerCRLFile = "peer-crl-file"
  case peerCertAllowedCN = "peer-cert-allowed-cn"
  case peerCertAllowedHostname = "peer-cert-allowed-hostname"
  case peerSkipClientSANVerification = "peer-skip-client-san-verification"
  case peerAutoTLS = "peer-auto-tls"
  case selfSignedCertValidity = "self-signed-cert-validity"
  case tlsMinVersion = "tls-min-version"
  case tlsMaxVersion = "tls-max-version"
  case cipherSuites = "cipher-suites"
  case authToken = "auth-token"
  case authTokenTTL = "auth-token-ttl"
  case bcryptCost = "bcrypt-cost"
  case enableGRPCGateway = "enable-grpc-gateway"
  case cors
  case hostWhitelist = "host-whitelist"
  case logLevel = "log-level"
  case logFormat = "log-format"
  case logOutputs = "log-outputs"
  case debug

  /// The flags without which more clients or peers get in.
  static let restrictions: [Flag] = [
    .trustedCAFile, .clientCertAuth, .clientCRLFile, .clientCertAllowedCN, .clientCertAllowedHostname,
    .peerTrustedCAFile, .peerClientCertAuth, .peerCRLFile, .peerCertAllowedCN, .peerCertAllowedHostname,
    .tlsMinVersion, .cipherSuites, .hostWhitelist,
  ]

  var isSecuritySetting: Bool { Self.restrictions.contains(self) || self == .peerSkipClientSANVerification }

  /// The type of the value, and the line of `--help`.
  var row: (kind: FlagKind, help: String) {
    switch self {
    case .name: (.text, "The member's name (default)")
    case .dataDir: (.text, "Its data directory (NAME.etcd)")
    case .configFile: (.text, "A YAML file, which replaces all other flags and variables")
    case .version: (.boolean, "Print the version of etcd that is reported to clients")
    case .listenClientURLs: (.list, "Where clients are served (http://localhost:2379)")
    case .listenClientHTTPURLs: (.list, "More of these; without the gateway, more metrics URLs")
    case .listenPeerURLs: (.list, "Where peers are served (http://localhost:2380)")
    case .listenMetricsURLs: (.list, "Where only /metrics and the health checks are served")
    case .advertiseClientURLs: (.list, "Where clients reach the member")
    case .initialAdvertisePeerURLs: (.list, "Where peers reach it")
    case .initialCluster: (.list, "NAME=URL of all members; read only while there is no data")
    case .initialClusterState: (.text, "new, or existing for a member that has been added (new)")
    case .initialClusterToken: (.text, "Tells clusters apart (etcd-cluster)")
    case .forceNewCluster: (.boolean, "Become the only member of a new cluster, with all data")
    case .strictReconfigCheck: (.boolean, "Refuse changes of membership that lose the quorum (true)")
    case .withdrawIfNotReady: (.boolean, "Send clients elsewhere while unable to serve; Tern's own (true)")
    case .heartbeatInterval: (.count, "In milliseconds (20)")
    case .electionTimeout: (.count, "In milliseconds, at least five heartbeats (adaptive, 100 to 1000)")
    case .quotaBackendBytes: (.integer, "The size that raises NOSPACE; negative for none (2 GiB)")
    case .maxRequestBytes: (.count, "The largest request (1572864)")
    case .maxTxnOps: (.count, "The most operations in a transaction (128)")
    case .maxConcurrentStreams: (.count, "The most calls at a time on a connection (8192)")
    case .grpcKeepaliveInterval: (.duration, "The silence after which a client is pinged (2h)")
    case .grpcKeepaliveTimeout: (.duration, "How long it may take to respond (20s)")
    case .autoCompactionMode: (.text, "periodic or revision (periodic)")
    case .autoCompactionRetention: (.text, "Hours, a duration, or a number of revisions (0: keep all)")
    case .watchProgressNotifyInterval: (.duration, "Between progress notifications of a watch (10m)")
    case .corruptCheckTime: (.duration, "Between comparisons of the members' hashes")
    case .certFile, .peerCertFile: (.text, "The certificate for https URLs")
    case .keyFile, .peerKeyFile, .peerClientKeyFile: (.text, "Its key")
    case .peerClientCertFile: (.text, "Another certificate for dialing")
    case .trustedCAFile, .peerTrustedCAFile: (.text, "Require a certificate of this CA")
    case .clientCertAuth: (.boolean, "Require a certificate, whose common name is the user")
    case .peerClientCertAuth: (.boolean, "Require a certificate")
    case .clientCRLFile, .peerCRLFile: (.text, "Refuse these certificates")
    case .clientCertAllowedCN, .peerCertAllowedCN: (.list, "Accept only these common names")
    case .clientCertAllowedHostname, .peerCertAllowedHostname:
      (.list, "Accept only certificates of these hosts")
    case .peerSkipClientSANVerification: (.boolean, "Do not match a peer's address with its certificate")
    case .autoTLS, .peerAutoTLS: (.boolean, "Create a self-signed certificate")
    case .selfSignedCertValidity: (.count, "In years (1)")
    case .tlsMinVersion, .tlsMaxVersion: (.text, "TLS1.2 or TLS1.3")
    case .cipherSuites: (.list, "For TLS 1.2, by their IANA names")
    case .authToken: (.text, "simple, or jwt,sign-method=M,priv-key=F,pub-key=F,ttl=D (simple)")
    case .authTokenTTL: (.count, "The lifetime of simple tokens in seconds (300)")
    case .bcryptCost: (.count, "From 4 to 31 (10)")
    case .enableGRPCGateway: (.boolean, "Serve the API as JSON too (true)")
    case .cors: (.list, "The origins of web pages that may call it (none)")
    case .hostWhitelist: (.list, "The Host headers that it accepts without TLS (all)")
    case .logLevel: (.text, "debug, info, warn, error, panic or fatal (info)")
    case .logFormat: (.text, "json or console (json)")
    case .logOutputs: (.list, "stderr, stdout or a file (stderr)")
    case .debug: (.boolean, "The same as --log-level debug")
    }
  }
}
