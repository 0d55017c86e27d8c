import ArgumentParser
import CommandSupport
import ComponentConfig
import Host
import KubeObject
import KubeletHost
import Logging
import MachineIdentity
import NodeSupervisor

struct KubeletCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubelet",
    abstract: "Run this node's pods on a container runtime.",
    discussion: """
      It registers the node, runs the pods that are bound to it through CRI, and serves their logs, exec and \
      statistics. It must run as root. Stopping it stops no pod. Options that upstream's kubelet also has use its \
      names, and take precedence over --config. To run it together with the proxy, DNS and the pod network, use \
      `tern node`.
      """)

  @Option(
    help: ArgumentHelp(
      "Kubeconfig with the node's credentials. It is written if --bootstrap-kubeconfig is given.",
      valueName: "file"), completion: .file())
  var kubeconfig: String

  @Option(
    help: ArgumentHelp(
      "KubeletConfiguration. Unsupported fields are refused if they protect something, or else warned of.",
      valueName: "file"),
    completion: .file())
  var config: String?

  @Option(
    help: ArgumentHelp(
      "Files named *.conf that are merged over --config, in the order of their names.", valueName: "directory"
    ),
    completion: .directory)
  var configDir: String?

  @Option(help: ArgumentHelp("The node's name. Defaults to the host name.", valueName: "name"))
  var hostnameOverride: String?

  @OptionGroup(title: "Node") var node: KubeletNodeOptions
  @OptionGroup(title: "Pods") var pods: KubeletPodOptions
  @OptionGroup(title: "CPUs and NUMA") var placement: KubeletPlacementOptions
  @OptionGroup(title: "API and certificates") var serving: KubeletServingOptions

  @OptionGroup var log: LoggingOptions

  func run() async throws {
    let daemon = Daemon()
    let logger = log.logger(name: "kubelet")
    let configuration = try readConfiguration(logger: logger)
    if !configuration.ignoredKeys.isEmpty {
      logger.warning(
        "--config: these fields have no effect: \(configuration.ignoredKeys.joined(separator: ", "))")
    }
    if pods.localhostRegistryAddress != nil {
      // The kubelet does not wait for this, because it must also start while its runtime hangs.
      Task { [endpoint = configuration.runtimeEndpoint] in
        let runtime = try? await InstalledRuntime(endpoint: endpoint)
        if let problem = runtime.flatMap(LocalhostRegistries.problem) { logger.warning("\(problem)") }
      }
    }
    let process = try KubeletProcess(configuration, logger: logger, readManifest: StaticPodManifest.read)
    try await daemon.run(logger: logger) { try await process.run() }
  }

  private func readConfiguration(logger: Logger) throws -> KubeletConfiguration {
    var configuration = KubeletConfiguration(
      nodeName: try MachineIdentity.nodeName(override: hostnameOverride), kubeconfig: kubeconfig)
    for file in try configuration.read(path: config, directory: configDir) {
      logger.warning("--config-dir: skipping \(file), because its name does not end in .conf")
    }
    do {
      for flag in try node.flags() + pods.flags() + placement.flags() + serving.flags() {
        try configuration.set(flag.key, to: ConfigurationField(value: flag.value, path: flag.name))
      }
      try configuration.validate()
    } catch let error as ConfigurationFieldError {
      throw ValidationError(error.description)
    }
    configuration.pendingImagesFile = pods.pendingImagesFile
    if let text = pods.localhostRegistryAddress {
      guard let machine = IPAddress(text) else {
        throw ValidationError("--localhost-registry-address: expected an IP address, not '\(text)'")
      }
      let registries = LocalhostRegistries(machine: machine)
      configuration.prepareImagePull = { try registries.prepare(toPull: $0) }
    }
    return configuration
  }
}
