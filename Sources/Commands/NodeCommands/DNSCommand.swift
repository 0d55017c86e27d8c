import ArgumentParser
import ClusterDNS
import CommandSupport
import ComponentSupport
import Host
import KubeObject
import Logging

struct DNSCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dns",
    abstract: "Answer DNS queries for Services and pods, and forward the others.",
    discussion: """
      It runs on each node. Pods reach it through the Service kube-system/kube-dns, which `tern controller-manager \
      --cluster-dns` keeps for the nodes that have the label tern.dev/dns-port. It forwards only for the \
      addresses of the cluster's pods and nodes, and keeps answering while no API server is reachable. The \
      ConfigMap kube-system/kube-dns may have stubDomains, upstreamNameservers and hosts.
      """)

  @OptionGroup var node: NodeNetworkOptions

  @Option(
    help: ArgumentHelp(
      "IP address to listen on. Defaults to the Node's InternalIP, or else its ExternalIP.",
      valueName: "address"))
  var bindAddress: String?

  @Option(help: ArgumentHelp("Port for UDP and TCP.", valueName: "port"))
  var port = 1053

  @Option(
    help: ArgumentHelp(
      "Port for /metrics, in plain HTTP and open to anyone, or 0 for none.", valueName: "port"))
  var metricsPort = 9153

  @Option(help: ArgumentHelp("Domain of the cluster's names.", valueName: "domain"))
  var clusterDomain = "cluster.local"

  @Option(
    help: ArgumentHelp("File whose name servers get the other queries, or \"\" for none.", valueName: "file"),
    completion: .file())
  var resolvConf = "/etc/resolv.conf"

  @Option(
    help: ArgumentHelp(
      "Comma-separated servers to use in place of --resolv-conf's.", valueName: "address[:port]"))
  var upstream: [String] = []

  @Option(
    help: ArgumentHelp(
      "Longest time for which other servers' responses are cached, or 0 for no cache.", valueName: "duration")
  )
  var cacheTTL: DurationArgument = 30

  @Option(
    help: ArgumentHelp(
      """
      Where the cluster's names are saved, for a start without an API server. A server that starts with the \
      directory of a running one takes over from it without a gap.
      """, valueName: "directory"), completion: .directory)
  var runDir: String?

  @Option(help: ArgumentHelp("Set by `tern node`, which then gets SIGUSR1 each second.", valueName: "pid"))
  var supervisor: Int32?

  @OptionGroup var log: LoggingOptions

  @OptionGroup(title: "Connection") var connection: ConnectionOptions

  func run() async throws {
    guard let domain = DomainName(clusterDomain) else {
      throw ValidationError(
        "--cluster-domain: expected a domain such as cluster.local, not '\(clusterDomain)'")
    }
    guard (1...65535).contains(port) else {
      throw ValidationError("--port must be between 1 and 65535, not \(port)")
    }
    guard (0...65535).contains(metricsPort) else {
      throw ValidationError("--metrics-port must be between 0 and 65535, not \(metricsPort)")
    }
    guard supervisor ?? 1 > 0 else { throw ValidationError("--supervisor must be a process ID") }
    var settings = NameServer.Settings(nodeName: try node.nodeName(), domain: domain)
    settings.clusterRanges = try node.clusterRanges()
    settings.bindAddress = try bindAddress.map { text in
      guard let address = IPAddress(text) else {
        throw ValidationError("--bind-address: expected an IP address without a port, not '\(text)'")
      }
      return address
    }
    let upstreams = try upstreams()
    (settings.upstreams, settings.hasOwnUpstreams) = (upstreams, !upstream.isEmpty)
    // --bind-address is the DNS server's here, so there are no health endpoints.
    var serving = try ServingOptions.parse([])
    serving.log = log
    let process = try ComponentProcess(
      name: "dns", connection: connection, election: nil, serving: serving, defaultPort: 0)
    var options = DNSServer.Options(port: port, cacheTTL: cacheTTL.duration)
    options.resolvConf = upstream.isEmpty && !resolvConf.isEmpty ? resolvConf : nil
    options.metricsPort = metricsPort
    options.runDirectory = runDir
    options.supervisor = supervisor
    if let runDir { try Directories.create(runDir) }
    // Each forwarded query has a socket.
    FileLimit.raise()
    let logger = process.logger
    if upstreams.isEmpty {
      logger.info("there is no upstream server, so only the cluster's names exist")
    } else {
      logger.info("forwarding other names to \(upstreams.map(\.description).joined(separator: ", "))")
    }
    try await process.run(NameServer(settings)) { [options] in
      try await DNSServer($0, options: options, logger: logger).run()
    }
  }

  private func upstreams() throws -> [UpstreamServer] {
    let given = try upstream.flatMap { $0.split(separator: ",") }.map { text in
      guard let server = UpstreamServer(text) else {
        throw ValidationError(
          "--upstream: expected an address such as 192.0.2.53 or [2001:db8::53]:53, not '\(text)'")
      }
      return server
    }
    guard given.isEmpty, !resolvConf.isEmpty else { return given }
    do {
      return try UpstreamServer.all(inFile: resolvConf)
    } catch {
      throw CommandFailure("--resolv-conf: \(error)")
    }
  }
}
