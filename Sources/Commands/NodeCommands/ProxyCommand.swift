import ArgumentParser
import CommandSupport
import ComponentHost
import ComponentSupport
import Host
import KubeClient
import KubeObject
import KubeProxy
import Logging
import MachineIdentity

struct ProxyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "proxy",
    abstract: "Forward this node's connections to the endpoints of Services.",
    discussion: """
      It keeps the nftables table `inet tern-proxy`, and touches no other. The table stays in force when the \
      process ends, until the next one replaces it or --cleanup removes it. Where nftables cannot be used, it \
      forwards TCP and UDP in user space. It needs the rights of the role system:node-proxier. Options that \
      kube-proxy also has use its names and ports. \(DurationArgument.help)
      """)

  @Option(help: ArgumentHelp("Name of this node. Defaults to the host name.", valueName: "name"))
  var hostnameOverride: String?

  @Option(help: ArgumentHelp("auto, nftables or userspace.", valueName: "mode"))
  var proxyMode = "auto"

  @Option(
    name: .customLong("cluster-cidr"),
    help: ArgumentHelp(
      "Comma-separated ranges of all pods. Other clients' connections to cluster IPs are masqueraded.",
      valueName: "cidrs"))
  var clusterCIDR = ""

  @Option(
    help: ArgumentHelp(
      "What tells pods from other clients: ClusterCIDR, or NodeCIDR for the ranges of this Node.",
      valueName: "mode"))
  var detectLocalMode = ServiceProxySettings.PodDetection.clusterCIDR.rawValue

  @Option(
    help: ArgumentHelp(
      """
      Comma-separated ranges of the local addresses that serve node ports, or `primary` for the Node's own. \
      Defaults to all.
      """, valueName: "cidrs"))
  var nodeportAddresses = ""

  @Flag(help: "Masquerade all connections to cluster IPs.")
  var masqueradeAll = false

  @Option(help: ArgumentHelp("Bit of the packet mark that asks for masquerading, 0 to 31.", valueName: "bit"))
  var iptablesMasqueradeBit = 14

  @Option(
    help: ArgumentHelp(
      "Limit of one Service's ports times addresses times endpoints. A larger one is served in part.",
      valueName: "count"))
  var maxServiceEntries = ServiceProxySettings.defaultServiceEntries

  @Option(
    help: ArgumentHelp("The same limit for all Services of one namespace together.", valueName: "count"))
  var maxNamespaceEntries = ServiceProxySettings.defaultNamespaceEntries

  @Option(
    help: ArgumentHelp(
      "Where to remember the ports of this machine's programs, so that no LoadBalancer gets them after a boot.",
      valueName: "file"), completion: .file())
  var programPortsFile: String?

  @Flag(help: "Remove the table and the addresses that the proxy has made, and exit.")
  var cleanup = false

  @OptionGroup(title: "Connection tracking (0 leaves a setting as it is)") var conntrack: ConntrackOptions
  @OptionGroup(title: "Connection") var connection: ConnectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: Serving

  struct Serving: ParsableArguments {
    @Option(
      help: ArgumentHelp("Where /healthz and /livez are served, or '' for nowhere.", valueName: "ip:port"))
    var healthzBindAddress = "0.0.0.0:10256"

    @Option(
      help: ArgumentHelp("Where /metrics and /proxyMode are served, or '' for nowhere.", valueName: "ip:port")
    )
    var metricsBindAddress = "127.0.0.1:10249"

    @OptionGroup var log: LoggingOptions
  }

  func run() async throws {
    guard !cleanup else { return try Self.cleanUp() }
    let daemon = Daemon()
    let logger = serving.log.logger(name: "proxy")
    let process = try process(logger: logger)
    var options: ComponentHost.Options
    do {
      options = ComponentHost.Options(name: "kube-proxy", config: try connection.config())
    } catch let error as KubeConfigError {
      throw CommandFailure("--kubeconfig: \(error)")
    }
    options.rateLimit = try connection.rateLimit()
    let host = ComponentHost(options, logger: logger)
    try await daemon.run(logger: logger) { try await process.run(on: host) }
  }

  private static func cleanUp() throws {
    do {
      try ProxyProcess.cleanUp()
    } catch {
      throw CommandFailure("cannot remove the proxy's table and addresses: \(error). This needs root.")
    }
  }

  private func process(logger: Logger) throws -> ProxyProcess {
    var process = ProxyProcess(try settings(), logger: logger)
    process.conntrack = try conntrack.settings()
    process.mode = ProxyMode(rawValue: proxyMode)
    guard process.mode != nil || proxyMode == "auto" else {
      throw ValidationError("--proxy-mode must be auto, nftables or userspace, not '\(proxyMode)'")
    }
    process.healthAddress = try Self.address(
      serving.healthzBindAddress, "--healthz-bind-address", port: 10256)
    process.metricsAddress = try Self.address(
      serving.metricsBindAddress, "--metrics-bind-address", port: 10249)
    return process
  }

  private func settings() throws -> ServiceProxySettings {
    var settings = ServiceProxySettings(nodeName: try MachineIdentity.nodeName(override: hostnameOverride))
    guard let detection = ServiceProxySettings.PodDetection(rawValue: detectLocalMode) else {
      throw ValidationError("--detect-local-mode must be ClusterCIDR or NodeCIDR, not '\(detectLocalMode)'")
    }
    guard (0...31).contains(iptablesMasqueradeBit) else {
      throw ValidationError(
        "--iptables-masquerade-bit must be between 0 and 31, not \(iptablesMasqueradeBit)")
    }
    let limits = ServiceProxySettings.entryLimits
    for (flag, value) in [
      ("--max-service-entries", maxServiceEntries), ("--max-namespace-entries", maxNamespaceEntries),
    ]
    where !limits.contains(value) {
      throw ValidationError(
        "\(flag) must be between \(limits.lowerBound) and \(limits.upperBound), not \(value)")
    }
    settings.maxServiceEntries = maxServiceEntries
    settings.maxNamespaceEntries = maxNamespaceEntries
    settings.programPortsFile = programPortsFile
    settings.podDetection = detection
    settings.masqueradeBit = iptablesMasqueradeBit
    settings.masqueradesAll = masqueradeAll
    settings.clusterRanges = try Self.ranges(clusterCIDR, "--cluster-cidr")
    switch nodeportAddresses {
    case "": settings.nodePortAddresses = .all
    case "primary": settings.nodePortAddresses = .primary
    default: settings.nodePortAddresses = .ranges(try Self.ranges(nodeportAddresses, "--nodeport-addresses"))
    }
    return settings
  }

  private static func ranges(_ list: String, _ flag: String) throws -> [CIDR] {
    try list.split(separator: ",").map { text in
      guard let range = CIDR(String(text)) else {
        throw ValidationError("\(flag): expected a range such as 10.244.0.0/16, not '\(text)'")
      }
      return range
    }
  }

  /// Parses `IP`, `IP:PORT` or `[IP]:PORT`. Returns nil for the empty text.
  private static func address(_ text: String, _ flag: String, port: Int) throws -> ProxyProcess.ListenAddress?
  {
    guard !text.isEmpty else { return nil }
    if let ip = IPAddress(text) { return (ip.text, port) }
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[colon...].dropFirst()),
      let ip = IPAddress(text[..<colon].filter { $0 != "[" && $0 != "]" })
    else {
      throw ValidationError(
        "\(flag): expected an IP address and a port, such as 0.0.0.0:\(port), not '\(text)'")
    }
    return (ip.text, Int(port))
  }
}
