import APIServer
import ArgumentParser
import Configuration
import CoreControllers
import EtcdClient
import Glibc
import KubeAccess
import KubeClient
import Logging
import NIOPosix

struct APIServerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apiserver",
    abstract: "Run one replica of the Kubernetes API server.",
    discussion: """
      A replica keeps nothing: all state is in the store, so any number of them may run, and each may die at any \
      moment. Options have the names that kube-apiserver gives them. With --cert-dir it takes keys and certificates \
      from there, and makes what is missing: give all replicas of a cluster the same directory, or copies of it.

      On SIGTERM it says at /readyz that it goes, answers what it was asked, and ends.
      """)

  @Option(help: ArgumentHelp("The store's members, with commas between them.", valueName: "urls"))
  var etcdServers = "http://127.0.0.1:2379,http://127.0.0.1:22379,http://127.0.0.1:32379"

  @Option(help: ArgumentHelp("What all keys in the store begin with.", valueName: "path"))
  var etcdPrefix = "/registry"

  @Option(help: ArgumentHelp("The address to listen on.", valueName: "address"))
  var bindAddress = "0.0.0.0"

  @Option(help: ArgumentHelp("The port to listen on, with TLS.", valueName: "port"))
  var securePort = 6443

  @Option(help: ArgumentHelp("By which address others reach this replica.", valueName: "address"))
  var advertiseAddress = "127.0.0.1"

  @Option(
    help: ArgumentHelp(
      "A directory with ca.crt, apiserver.crt and the like; what is missing is made.", valueName: "directory")
  )
  var certDir: String?

  @Option(
    help: ArgumentHelp(
      "A balancer before the replicas, for the certificate and the kubeconfig in --cert-dir.",
      valueName: "host:port"))
  var controlPlaneEndpoint: String?

  @Option(
    help: ArgumentHelp(
      "The server's certificate, with those between it and its authority.", valueName: "file"))
  var tlsCertFile: String?

  @Option(help: ArgumentHelp("The key of that certificate.", valueName: "file"))
  var tlsPrivateKeyFile: String?

  @Option(help: ArgumentHelp("Authorities whose certificates tell who a client is.", valueName: "file"))
  var clientCAFile: String?

  @Option(help: ArgumentHelp("The key that signs service accounts' tokens.", valueName: "file"))
  var serviceAccountSigningKeyFile: String?

  @Option(
    help: ArgumentHelp("A key of which such tokens are taken, too; may be repeated.", valueName: "file"))
  var serviceAccountKeyFile: [String] = []

  @Option(help: ArgumentHelp("Who such tokens say that they are from.", valueName: "url"))
  var serviceAccountIssuer = "https://kubernetes.default.svc.cluster.local"

  @Option(help: ArgumentHelp("Whom such tokens are for; the issuer when it is left out.", valueName: "name"))
  var apiAudiences: [String] = []

  @Option(
    help: ArgumentHelp("Tokens that are always taken: lines of token,user,uid,\"groups\".", valueName: "file")
  )
  var tokenAuthFile: String?

  @Option(help: "Whether who shows nothing is let in as system:anonymous; never with AlwaysAllow.")
  var anonymousAuth = true

  @Option(help: ArgumentHelp("Who decides, with commas: Node, RBAC, AlwaysAllow.", valueName: "modes"))
  var authorizationMode = "Node,RBAC"

  @Option(
    help: ArgumentHelp(
      "Where services get their addresses from; two, with a comma, for both families.", valueName: "cidrs"))
  var serviceClusterIPRange = "10.96.0.0/12"

  @Option(help: ArgumentHelp("The ports of nodes that services may have.", valueName: "from-to"))
  var serviceNodePortRange = "30000-32767"

  @Option(help: ArgumentHelp("What kubelets are shown.", valueName: "file"))
  var kubeletClientCertificate: String?

  @Option(help: ArgumentHelp("The key of that certificate.", valueName: "file"))
  var kubeletClientKey: String?

  @Option(
    help: ArgumentHelp("Authorities of kubelets' certificates; without it any is taken.", valueName: "file"))
  var kubeletCertificateAuthority: String?

  @Option(
    help: ArgumentHelp("Seconds that it still takes connections after /readyz says no.", valueName: "seconds")
  )
  var shutdownDelayDuration = 0

  @Option(
    help: ArgumentHelp(
      "Seconds from one compaction of the store to the next; 0: another sees to it.", valueName: "seconds"))
  var etcdCompactionInterval = 300

  @Flag(
    inversion: .prefixedNo,
    help: "Run what a cluster can't do without: the end of namespaces, service accounts, garbage collection.")
  var controllers = true

  @Option(help: ArgumentHelp("Threads that serve connections.", valueName: "count"))
  var threads = 2

  @Option(help: ArgumentHelp("A directory that is held by this process alone.", visibility: .hidden))
  var claim: String?

  @Option(help: "How lines are logged: text or json.")
  var logFormat = LogConfiguration.Format.text

  @Option(help: "The least that is logged: trace, debug, info, notice, warning, error or critical.")
  var logLevel = LogConfiguration.Level.info

  func run() async throws {
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGTERM, SIGINT])
    let options = try options()
    let holder = try claim.map(ServiceDirectory.claim)
    defer { withExtendedLifetime(holder) {} }
    let level = Logger.Level(rawValue: logLevel.rawValue) ?? .info
    let format = logFormat
    let logger = Logger(label: "tern.apiserver") { _ in
      MemberLogHandler(format: format, member: "apiserver", logLevel: level)
    }
    let controls = controllers
    let replica = Task {
      try await Replica.run(options, logger: logger) { loopback in
        guard controls else { return }
        await Self.runControllers(loopback, logger)
      }
    }
    Signals.watch(signals) { signal in
      logger.notice("stopping", metadata: ["signal": "\(signal)"])
      replica.cancel()
    }
    do {
      try await replica.value
    } catch is CancellationError {
      // It was asked to stop before it served.
    } catch {
      logger.critical("stopped: \(error)")
      throw ExitCode.failure
    }
    logger.notice("stopped")
  }

  /// Beside the server, as one process has them all; of several replicas one at a time does the work.
  private static func runControllers(_ loopback: Replica.Loopback, _ logger: Logger) async {
    let server = ServerAddress(host: loopback.host, port: loopback.port)
    // It is this very process, which it knows by the token that only the two have.
    let config = KubeConfig(server: server, trust: .anyone, token: .text(loopback.token))
    do {
      let client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton)
      await Controllers.run(
        client: client, options: Controllers.Options(authorities: loopback.authorities), logger: logger)
    } catch {
      logger.error("no controllers run: \(error)")
    }
  }

  private func options() throws -> ReplicaOptions {
    var options: ReplicaOptions
    do {
      options = ReplicaOptions(stores: try Endpoint.list(parsing: etcdServers))
    } catch {
      throw ValidationError("--etcd-servers: \(error)")
    }
    let ports = serviceNodePortRange.split(separator: "-").compactMap { Int($0) }
    guard ports.count == 2, ports[0] > 0, ports[0] <= ports[1], ports[1] < 65536 else {
      throw ValidationError("--service-node-port-range: two ports with a dash between them are wanted")
    }
    options.nodePorts = ports[0]...ports[1]
    options.storePrefix = etcdPrefix.hasSuffix("/") ? String(etcdPrefix.dropLast()) : etcdPrefix
    options.host = bindAddress
    options.port = securePort
    options.advertisedAddress = advertiseAddress
    if let certDir { try take(certDir, &options) }
    func put(_ value: String?, _ place: inout String) { if let value { place = value } }
    put(tlsCertFile, &options.certificateFile)
    put(tlsPrivateKeyFile, &options.keyFile)
    put(clientCAFile, &options.clientAuthorityFile)
    put(serviceAccountSigningKeyFile, &options.accountSigningKeyFile)
    put(tokenAuthFile, &options.tokenFile)
    put(kubeletClientCertificate, &options.kubeletCertificateFile)
    put(kubeletClientKey, &options.kubeletKeyFile)
    put(kubeletCertificateAuthority, &options.kubeletAuthorityFile)
    guard !options.certificateFile.isEmpty, !options.keyFile.isEmpty else {
      throw ValidationError("give --cert-dir, or --tls-cert-file and --tls-private-key-file")
    }
    options.accountKeyFiles = serviceAccountKeyFile
    options.accountIssuer = serviceAccountIssuer
    options.audiences = apiAudiences.flatMap { $0.split(separator: ",").map(String.init) }
    let modes = authorizationMode.split(separator: ",", omittingEmptySubsequences: false)
    options.authorizationModes = modes.compactMap { ClusterAuthorizer.Mode(rawValue: String($0)) }
    guard options.authorizationModes.count == modes.count else {
      throw ValidationError(
        "--authorization-mode: \(authorizationMode) isn't supported; give some of Node, RBAC and AlwaysAllow")
    }
    // As upstream: else the cluster would be anybody's who reaches the port.
    options.allowsAnonymous = anonymousAuth && !options.authorizationModes.contains(.alwaysAllow)
    options.serviceRanges = serviceClusterIPRange.split(separator: ",").map(String.init)
    options.shutdownDelay = shutdownDelayDuration
    options.compactionInterval = max(0, etcdCompactionInterval)
    options.threads = max(1, threads)
    return options
  }

  private func take(_ directory: String, _ options: inout ReplicaOptions) throws {
    if let trouble = Directories.make(directory) {
      StandardError.print(trouble)
      throw ExitCode.failure
    }
    let host = advertiseAddress.contains(":") ? "[\(advertiseAddress)]" : advertiseAddress
    let url = "https://" + (controlPlaneEndpoint ?? "\(host):\(securePort)")
    let balancer = controlPlaneEndpoint.flatMap { _ in ServerAddress(url: url)?.host }
    guard controlPlaneEndpoint == nil || balancer != nil else {
      throw ValidationError(
        "--control-plane-endpoint: a host and a port are wanted, as in cluster.example:6443")
    }
    do {
      try options.use(
        ClusterCredentials(directory: directory), server: url,
        hosts: [advertiseAddress] + (balancer.map { [$0] } ?? []))
    } catch {
      StandardError.print("--cert-dir: \(error)")
      throw ExitCode.failure
    }
  }
}
