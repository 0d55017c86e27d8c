import APICredentials
import APIServer
import Admission
import ArgumentParser
import CommandSupport
import ComponentHost
import ComponentSupport
import ControllerRuntime
import CoreControllers
import EtcdClient
import Host
import KubeClient
import KubeObject
import Logging
import NIOCore
import NetworkControllers
import Primitives
import StorageControllers
import StoreConfiguration
import TLS

struct APIServerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apiserver",
    abstract: "Run one instance of the Kubernetes API server.",
    discussion: """
      API servers are stateless: all state is in the store, so any number of them can run, and any of them \
      can fail at any time. Options that kube-apiserver also has use its names.

      \(DurationArgument.help)

      With --cert-dir, keys and certificates are read from that directory, and missing ones are generated. \
      Give all API servers of a cluster the same directory, or copies of it. Generated certificates \
      are renewed 60 days before they expire. All keys, certificates and token files are reloaded when they \
      change.

      On SIGTERM the server fails /readyz, completes the requests in flight, and exits.
      """)

  @Option(help: ArgumentHelp("Comma-separated list of the store's client URLs.", valueName: "urls"))
  var etcdServers = "http://127.0.0.1:2379,http://127.0.0.1:22379,http://127.0.0.1:32379"

  @Option(
    help: ArgumentHelp(
      """
      Keep built-in resources in other stores: comma-separated GROUP/RESOURCE#URL;URL, such as \
      /events#https://10.0.0.21:2379. No objects are moved. All API servers need the same list.
      """, valueName: "list"))
  var etcdServersOverrides: [String] = []

  @Option(help: ArgumentHelp("CA bundle that verifies the store.", valueName: "file"), completion: .file())
  var etcdCafile: String?

  @Option(help: ArgumentHelp("Client certificate for the store.", valueName: "file"), completion: .file())
  var etcdCertfile: String?

  @Option(help: ArgumentHelp("Private key of --etcd-certfile.", valueName: "file"), completion: .file())
  var etcdKeyfile: String?

  @Option(help: ArgumentHelp("Prefix of all keys in the store.", valueName: "path"))
  var etcdPrefix = "/registry"

  @Option(help: ArgumentHelp("IP address to listen on.", valueName: "address"))
  var bindAddress = "0.0.0.0"

  @Option(help: ArgumentHelp("Port on which to serve HTTPS.", valueName: "port"))
  var securePort = 6443

  @Option(help: ArgumentHelp("Address at which the cluster reaches this API server.", valueName: "address"))
  var advertiseAddress = "127.0.0.1"

  @Option(
    help: ArgumentHelp(
      """
      Directory with ca.crt, apiserver.crt and the other credentials. Missing files are generated.
      """, valueName: "directory"), completion: .directory)
  var certDir: String?

  @Option(
    help: ArgumentHelp(
      "Validity of the certificates in --cert-dir, which are then renewed after two thirds of it.",
      discussion: "Without it they last a year, and are renewed in their last 60 days.", valueName: "duration"
    ))
  var certificateLifetime: DurationArgument?

  @Option(
    help: ArgumentHelp(
      """
      Address of a load balancer in front of the API servers, for the certificate and kubeconfig in \
      --cert-dir. No Service may take it.
      """, valueName: "host:port"))
  var controlPlaneEndpoint: String?

  @Option(
    help: ArgumentHelp(
      "Serving certificate, followed by any intermediate CA certificates.", valueName: "file"),
    completion: .file())
  var tlsCertFile: String?

  @Option(help: ArgumentHelp("Private key for --tls-cert-file.", valueName: "file"), completion: .file())
  var tlsPrivateKeyFile: String?

  @Option(
    help: ArgumentHelp(
      "CA bundle for verifying client certificates. Without it or --cert-dir, clients need tokens.",
      valueName: "file"), completion: .file())
  var clientCAFile: String?

  @Option(
    help: ArgumentHelp("Private key for signing service account tokens.", valueName: "file"),
    completion: .file())
  var serviceAccountSigningKeyFile: String?

  @Option(
    help: ArgumentHelp(
      "Additional key for verifying service account tokens. May be repeated.", valueName: "file"),
    completion: .file())
  var serviceAccountKeyFile: [String] = []

  @Option(
    help: ArgumentHelp(
      "Issuer (`iss` claim) of service account tokens. If repeated, the first issues and all are accepted.",
      valueName: "url"))
  var serviceAccountIssuer = ["https://kubernetes.default.svc.cluster.local"]

  @Option(
    help: ArgumentHelp(
      """
      Comma-separated audiences (`aud` claim) of service account tokens. Defaults to the issuer.
      """, valueName: "name"))
  var apiAudiences: [String] = []

  @Option(
    help: ArgumentHelp("Static bearer token file (CSV: token,user,uid,\"groups\").", valueName: "file"),
    completion: .file())
  var tokenAuthFile: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Accept the bootstrap tokens in kube-system, with which nodes join. Off by default.",
      valueName: "true|false"))
  var enableBootstrapTokenAuth: BooleanArgument?

  @Option(
    help: ArgumentHelp(
      """
      State directory of this master. A machine with a token of `tern token create --master` gets the \
      cluster's settings and private keys from it. Without this flag no master can join.
      """, valueName: "dir"), completion: .directory)
  var masterJoinDir: String?

  @Flag(
    help: """
      Let every node read all Nodes, Services and EndpointSlices, as its proxy and DNS server must, and all \
      NetworkPolicies, Namespaces and the labels and addresses of pods, to enforce policies. `tern token create` grants the same.
      """)
  var authorizeNodeComponents = false

  @Option(
    help: ArgumentHelp(
      "CIDR range for service cluster IPs. For dual-stack, two ranges separated by a comma.",
      valueName: "cidrs"))
  var serviceClusterIPRange = "10.96.0.0/12"

  @Option(help: ArgumentHelp("Port range for NodePort services.", valueName: "from-to"))
  var serviceNodePortRange = "30000-32767"

  @Option(
    help: ArgumentHelp(
      "Time for which pods without their own toleration stay on a node that is not ready.",
      valueName: "seconds"))
  var defaultNotReadyTolerationSeconds: UInt32 = 300

  @Option(
    help: ArgumentHelp(
      "Time for which pods without their own toleration stay on a node that is unreachable.",
      valueName: "seconds"))
  var defaultUnreachableTolerationSeconds: UInt32 = 300

  @Option(
    help: ArgumentHelp("Client certificate for TLS connections to kubelets.", valueName: "file"),
    completion: .file())
  var kubeletClientCertificate: String?

  @Option(
    help: ArgumentHelp("Private key for --kubelet-client-certificate.", valueName: "file"),
    completion: .file())
  var kubeletClientKey: String?

  @Option(
    help: ArgumentHelp(
      "CA bundle for verifying kubelet certificates. Without it they are not verified.", valueName: "file"),
    completion: .file())
  var kubeletCertificateAuthority: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated types of node addresses. A kubelet is reached at the first that its node has.",
      valueName: "types"))
  var kubeletPreferredAddressTypes = APIServerOptions.addressTypes.joined(separator: ",")

  @Flag(help: "Serve metrics.k8s.io from the kubelets' statistics, for `kubectl top` and autoscaling.")
  var enableResourceMetrics = false

  @Option(
    help: ArgumentHelp(
      "Time to keep accepting connections after /readyz starts to fail at shutdown.", valueName: "duration"))
  var shutdownDelayDuration: DurationArgument = 0

  @Option(
    help: ArgumentHelp(
      "Time after that for requests in flight. Connections that remain are closed.", valueName: "duration"))
  var shutdownTimeout: DurationArgument = 30

  @Option(
    help: ArgumentHelp(
      "Interval between compactions of the store. 0 disables compaction by this server.",
      valueName: "duration"
    ))
  var etcdCompactionInterval: DurationArgument = 300

  @Flag(
    inversion: .prefixedNo,
    help: ArgumentHelp(
      """
      Run the core controllers, such as namespace deletion, service accounts and garbage collection, \
      while no controller manager runs them.
      """))
  var controllers = true

  @Option(
    help: ArgumentHelp(
      "Number of threads that serve connections. The default is one for each core, from 2 to 32.",
      valueName: "count"))
  var threads: Int?

  @Option(
    help: ArgumentHelp("Lock this directory, so that `tern down` can find the process.", visibility: .hidden))
  var claim: String?

  @OptionGroup var log: LoggingOptions

  @OptionGroup(title: "Authentication and authorization") var access: AccessFlags
  @OptionGroup(title: "Admission") var admission: AdmissionFlags
  @OptionGroup(title: "Aggregation") var aggregation: AggregationFlags
  @OptionGroup(title: "Priority and fairness") var flowControl: FlowControlFlags
  @OptionGroup(title: "Encryption at rest") var encryption: EncryptionFlags
  @OptionGroup(title: "Audit") var audit: AuditFlags
  @OptionGroup(title: "Other flags of kube-apiserver") var compatibility: CompatibilityFlags

  func run() async throws {
    let daemon = Daemon()
    FileLimit.raise()
    var options = try options()
    let lock = try claim.map { try DirectoryLock($0) }
    defer { withExtendedLifetime(lock) {} }
    var log = log
    if compatibility.verbosity >= 4 { log.logLevel = .debug }
    let logger = log.logger(name: "apiserver")
    try selectCredentials(&options, logger)
    // It is no error, because it is a step of a store's move to TLS.
    let members = options.stores + options.storeOverrides.flatMap(\.endpoints)
    if options.storeTLS != TLSFiles(), members.contains(where: { $0.usesTLS == false }) {
      logger.warning(
        "--etcd-cafile and --etcd-certfile do not protect the --etcd-servers with http://; use https://")
    }
    try await daemon.run(logger: logger) { [options, controllers] in
      try await APIServerInstance.run(options, logger: logger) { loopback in
        if controllers { await Self.runControllers(loopback, logger) }
      }
    }
  }

  /// Every API server process runs the controllers, and leader election makes one of them active.
  private static func runControllers(_ loopback: APIServerInstance.Loopback, _ logger: Logger) async {
    let server = ServerAddress(host: loopback.host, port: loopback.port)
    // The server is this process, so its certificate needs no verification.
    var config = KubeConfig(server: server, trust: .anyone, token: .text(loopback.token))
    config.usesEnvironmentProxy = false
    let settings = CoreControllerSettings(
      caBundle: loopback.caBundle, tokenSigningKey: loopback.tokenSigningKey)
    let controllers = StandInManager(
      reconcilers: CoreControllerSet.builtIn(settings) + NetworkControllerSet.builtIn
        + StorageControllerSet.builtIn,
      seed: ComponentProcess.seed)
    var options = ComponentHost.Options(name: "tern-controllers", config: config)
    var election = LeaderElection.Settings(
      lease: ObjectKey(namespace: "kube-system", name: options.name),
      identity: ElectionOptions.identity(of: nil))
    // These are client-go's times. Nothing that a bare cluster needs is urgent.
    election.leaseDurationSeconds = 15
    election.renewDeadline = .seconds(10)
    election.retryPeriod = .seconds(2)
    options.election = election
    do {
      try await ComponentHost(options, logger: logger).run(controllers)
    } catch {
      logger.error("cannot start the controllers: \(error)")
    }
  }

  private func options() throws -> APIServerOptions {
    var options: APIServerOptions
    do {
      options = APIServerOptions(stores: try Endpoint.list(parsing: etcdServers))
    } catch {
      throw ValidationError("--etcd-servers: \(error)")
    }
    do {
      let entries = etcdServersOverrides.flatMap { $0.split(separator: ",").map(String.init) }
      options.storeOverrides = try StoreOverride.list(parsing: entries, main: options.stores)
    } catch {
      throw ValidationError("--etcd-servers-overrides: \(error)")
    }
    guard (etcdCertfile == nil) == (etcdKeyfile == nil) else {
      throw ValidationError("--etcd-certfile and --etcd-keyfile must be given together")
    }
    options.storeTLS = TLSFiles(certificate: etcdCertfile, key: etcdKeyfile, ca: etcdCafile)
    guard (0...65535).contains(securePort) else {
      throw ValidationError("--secure-port must be between 0 and 65535, not \(securePort)")
    }
    if let threads, !(1...1024).contains(threads) {
      throw ValidationError("--threads must be between 1 and 1024, not \(threads)")
    }
    for (flag, host) in [("--bind-address", bindAddress), ("--advertise-address", advertiseAddress)] {
      let isName = !host.contains(":") && !host.allSatisfy { $0.isNumber || $0 == "." }
      guard
        isName
          ? Address("\(host):1") != nil
          : (try? SocketAddress(ipAddress: String(host.prefix { $0 != "%" }), port: 0)) != nil
      else {
        throw ValidationError("\(flag): expected an IP address without a port, not '\(host)'")
      }
    }
    guard !serviceAccountIssuer.isEmpty, !serviceAccountIssuer.contains("") else {
      throw ValidationError("--service-account-issuer must not be empty")
    }
    options.nodePorts = try nodePorts()
    options.storePrefix = etcdPrefix.hasSuffix("/") ? String(etcdPrefix.dropLast()) : etcdPrefix
    options.host = bindAddress
    options.port = securePort
    options.advertisedAddress = advertiseAddress
    options.accountKeyFiles = serviceAccountKeyFile
    options.accountIssuers = serviceAccountIssuer
    options.audiences = apiAudiences.flatMap { $0.split(separator: ",").map(String.init) }
    options.serviceRanges = serviceClusterIPRange.split(separator: ",").map { $0.filter { $0 != " " } }
    if let problem = APIServerOptions.problem(ofServiceRanges: options.serviceRanges) {
      throw ValidationError("--service-cluster-ip-range: \(problem)")
    }
    options.shutdownDelay = shutdownDelayDuration.duration
    options.shutdownTimeout = shutdownTimeout.duration
    options.compactionInterval = etcdCompactionInterval.duration
    options.notReadyTolerationSeconds = Int64(defaultNotReadyTolerationSeconds)
    options.unreachableTolerationSeconds = Int64(defaultUnreachableTolerationSeconds)
    if let threads { options.threads = threads }
    try addNodeOptions(to: &options)
    try access.apply(to: &options)
    try admission.apply(to: &options)
    if let endpoint = controlPlaneEndpoint.flatMap({ Address(url: $0) }), let ip = IPAddress(endpoint.host) {
      options.admission.endpoint = ControlPlaneEndpoint(address: ip, port: endpoint.port)
    }
    try aggregation.apply(to: &options)
    try flowControl.apply(to: &options)
    try encryption.apply(to: &options)
    try compatibility.apply(to: &options)
    try audit.apply(to: &options)
    return options
  }

  private func addNodeOptions(to options: inout APIServerOptions) throws {
    try enableBootstrapTokenAuth?.validate("--enable-bootstrap-token-auth")
    options.acceptsBootstrapTokens = enableBootstrapTokenAuth?.isTrue ?? false
    guard masterJoinDir != "" else { throw ValidationError("--master-join-dir: expected a directory") }
    options.masterJoinDirectory = masterJoinDir
    options.authorizesNodeComponents = authorizeNodeComponents
    options.servesResourceMetrics = enableResourceMetrics
    let types = kubeletPreferredAddressTypes.split(separator: ",", omittingEmptySubsequences: false)
    options.kubeletAddressTypes = types.map(String.init)
    if let unknown = options.kubeletAddressTypes.first(where: { !APIServerOptions.addressTypes.contains($0) })
    {
      throw ValidationError(
        "--kubelet-preferred-address-types: '\(unknown)' is not one of "
          + APIServerOptions.addressTypes.joined(separator: ", "))
    }
  }

  /// Accepts the forms of kube-apiserver: `FIRST-LAST`, `FIRST+OFFSET` and a single port.
  private func nodePorts() throws -> ClosedRange<Int> {
    let text = serviceNodePortRange.filter { $0 != " " }
    let numbers = text.split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "+" }.map { UInt16($0) }
    if numbers.count <= 2, let first = numbers[0].map(Int.init),
      let second = numbers[numbers.count - 1].map(Int.init)
    {
      let last = text.contains("+") ? first + second : second
      if first > 0, first <= last, last < 65536 { return first...last }
    }
    throw ValidationError(
      "--service-node-port-range: expected a port range such as 30000-32767, not '\(serviceNodePortRange)'")
  }

  /// The flags for single files override --cert-dir.
  private func selectCredentials(_ options: inout APIServerOptions, _ logger: Logger) throws {
    guard certDir != nil || certificateLifetime == nil else {
      throw ValidationError("--certificate-lifetime needs --cert-dir")
    }
    if let certDir { try useCertificateDirectory(certDir, &options, logger) }
    func put(_ value: String?, _ place: inout String) { if let value { place = value } }
    put(tlsCertFile, &options.certificateFile)
    put(tlsPrivateKeyFile, &options.keyFile)
    put(clientCAFile, &options.clientCAFile)
    put(serviceAccountSigningKeyFile, &options.accountSigningKeyFile)
    put(tokenAuthFile, &options.tokenFile)
    put(kubeletClientCertificate, &options.kubeletCertificateFile)
    put(kubeletClientKey, &options.kubeletKeyFile)
    put(kubeletCertificateAuthority, &options.kubeletCAFile)
    guard !options.certificateFile.isEmpty, !options.keyFile.isEmpty else {
      throw ValidationError(
        "either --cert-dir or both --tls-cert-file and --tls-private-key-file are required")
    }
    guard options.kubeletCertificateFile.isEmpty == options.kubeletKeyFile.isEmpty else {
      throw ValidationError("--kubelet-client-certificate and --kubelet-client-key must be given together")
    }
  }

  private func useCertificateDirectory(
    _ directory: String, _ options: inout APIServerOptions, _ logger: Logger
  ) throws {
    guard !directory.isEmpty else { throw ValidationError("--cert-dir must not be empty") }
    let host = HostText.bracketed(advertiseAddress)
    let endpoint = controlPlaneEndpoint.map { Address(url: $0)?.description ?? $0 }
    let url = "https://" + (endpoint ?? "\(host):\(securePort)")
    let balancer = endpoint.flatMap { _ in ServerAddress(url: url)?.host }
    guard endpoint == nil || balancer != nil else {
      throw ValidationError(
        "--control-plane-endpoint: expected host:port, such as cluster.example:6443")
    }
    let lifetime = certificateLifetime.flatMap { CertificateLifetime($0.duration) }
    guard lifetime != nil || certificateLifetime == nil else {
      throw ValidationError("--certificate-lifetime must be \(CertificateLifetime.rangeText)")
    }
    try Directories.create(directory)
    do {
      let warnings = try options.use(
        ClusterCredentials(directory: directory, lifetime: lifetime), server: url,
        hosts: [advertiseAddress] + (balancer.map { [$0] } ?? []))
      // A running server logs them itself. Here they explain why it is about to fail.
      if (try? SmallFile.read(tlsCertFile ?? options.certificateFile)) == nil {
        for warning in warnings { logger.warning("\(warning)") }
      }
    } catch {
      throw CommandFailure("--cert-dir: \(error)")
    }
  }
}
