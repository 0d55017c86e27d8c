import ArgumentParser
import BootstrapTokens
import CommandSupport
import ComponentSupport
import Host
import HostNetworking
import Images
import KubeClient
import KubeObject
import Logging
import NodeCredentials
import NodeNetwork
import NodeSupervisor

/// The flags of `tern node` for a node that runs containers.
struct RealNodeOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Join the cluster of these comma-separated API servers.", valueName: "urls"))
  var join: String?

  @Option(help: ArgumentHelp("Bootstrap token for --join. It is needed only once.", valueName: "token"))
  var token: String?

  @Option(
    help: ArgumentHelp(
      "Hash of the public key of the cluster's CA, for --join. Several are separated by commas.",
      valueName: "sha256:hex"))
  var caHash: String?

  @Option(help: ArgumentHelp("Time after which joining is given up.", valueName: "duration"))
  var joinTimeout: DurationArgument = 120

  @Flag(help: "Exit after joining, for example to run the node as a service.")
  var joinOnly = false

  @Option(
    help: ArgumentHelp("Where a node that has joined keeps its credentials.", valueName: "directory"),
    completion: .directory)
  var stateDir = "/var/lib/tern-node"

  @Option(
    help: ArgumentHelp("Where the process IDs of the components are written.", valueName: "directory"),
    completion: .directory)
  var runDir = "/run/tern"

  @Option(
    help: ArgumentHelp(
      "Kubeconfig with which a certificate is requested, if --kubeconfig has none.", valueName: "file"),
    completion: .file())
  var bootstrapKubeconfig: String?

  @Option(
    help: ArgumentHelp("Where the kubelet keeps its certificates.", valueName: "directory"),
    completion: .directory)
  var certDir: String?

  @Option(help: ArgumentHelp("Name of the node. Defaults to the host name.", valueName: "name"))
  var hostnameOverride: String?

  @Option(
    help: ArgumentHelp(
      "Address of the node, or one of each family. After --join, defaults to the one that leads to the API servers.",
      valueName: "address"))
  var nodeIP: String?

  @Option(help: ArgumentHelp("Address of the cluster's DNS Service. --join finds it.", valueName: "address"))
  var clusterDNS: String?

  @Option(help: ArgumentHelp("DNS domain of the cluster. Defaults to cluster.local.", valueName: "domain"))
  var clusterDomain: String?

  @Option(help: ArgumentHelp("Ranges of all pod IPs.", valueName: "cidrs"))
  var clusterCidr: String?

  @Option(help: ArgumentHelp(NetworkMode.help + " --join finds the cluster's.", valueName: "mode"))
  var networkMode: NetworkMode?

  @Option(help: VXLANPort.help)
  var vxlanPort: VXLANPort?

  @Option(
    help: ArgumentHelp(
      "CA bundle of the kubelet's clients. After --join, the cluster's CA.", valueName: "file"),
    completion: .file())
  var clientCAFile: String?

  @Option(help: ArgumentHelp("`external` to wait for a cloud controller manager.", valueName: "name"))
  var cloudProvider: String?

  @Option(
    help: ArgumentHelp(
      "Socket of the container runtime. Defaults to containerd's, or without it CRI-O's.", valueName: "url"))
  var containerRuntimeEndpoint: String?

  @Option(
    help: ArgumentHelp(
      "Where containerd looks for a registry's images first, such as docker.io=https://mirror.example.com. May be "
        + "repeated.", valueName: "registry=url"))
  var registryMirror: [String] = []

  @Option(help: ArgumentHelp("A registry that serves plain HTTP. May be repeated.", valueName: "host:port"))
  var httpRegistry: [String] = []

  @Option(
    help: ArgumentHelp(
      "Comma-separated components not to run: kubelet, proxy, dns, node-network.", valueName: "names"))
  var without: [String] = []

  @Option(parsing: .unconditionalSingleValue, help: Self.passedHelp(.kubelet))
  var kubeletArg: [String] = []

  @Option(parsing: .unconditionalSingleValue, help: Self.passedHelp(.proxy))
  var proxyArg: [String] = []

  @Option(parsing: .unconditionalSingleValue, help: Self.passedHelp(.dns))
  var dnsArg: [String] = []

  @Option(parsing: .unconditionalSingleValue, help: Self.passedHelp(.nodeNetwork))
  var nodeNetworkArg: [String] = []

  private static func passedHelp(_ component: NodeComponent) -> ArgumentHelp {
    ArgumentHelp("An argument for `tern \(component.rawValue)`. May be repeated.", valueName: "argument")
  }

  var isGiven: Bool {
    let values = [
      join, token, caHash, bootstrapKubeconfig, certDir, hostnameOverride, nodeIP, clusterDNS, clusterDomain,
      clusterCidr, clientCAFile, cloudProvider, containerRuntimeEndpoint,
    ]
    return joinOnly || networkMode != nil || vxlanPort != nil || values.contains { $0 != nil }
      || [without, kubeletArg, proxyArg, dnsArg, nodeNetworkArg, registryMirror, httpRegistry].contains {
        !$0.isEmpty
      }
  }

  func plan() throws -> NodePlan {
    var plan = NodePlan()
    for name in without.flatMap({ $0.split(separator: ",") }) {
      guard let component = NodeComponent(rawValue: String(name)) else {
        throw ValidationError("--without: '\(name)' is not one of kubelet, proxy, dns and node-network")
      }
      plan.components.removeAll { $0 == component }
    }
    guard !plan.components.isEmpty else { throw ValidationError("--without leaves nothing to run") }
    // Joining stores them, so a mistake would outlast this command.
    for (flag, text) in [("--node-ip", nodeIP), ("--cluster-dns", clusterDNS)] {
      if let text, text.split(separator: ",").contains(where: { IPAddress($0) == nil }) {
        throw ValidationError("\(flag): expected an IP address, not '\(text)'")
      }
    }
    try JoinFlags.check(ranges: clusterCidr)
    plan.nodeName = hostnameOverride
    plan.nodeIP = nodeIP
    plan.clusterDNS = clusterDNS
    plan.clusterDomain = clusterDomain
    plan.clusterCIDR = clusterCidr
    plan.networkMode = networkMode
    plan.vxlanPort = try vxlanPort?.checked()
    plan.bootstrapKubeconfig = bootstrapKubeconfig
    plan.certificateDirectory = certDir
    plan.clientCAFile = clientCAFile
    plan.cloudProvider = cloudProvider
    plan.runtimeEndpoint = containerRuntimeEndpoint
    plan.extraArguments = [
      .kubelet: kubeletArg, .proxy: proxyArg, .dns: dnsArg, .nodeNetwork: nodeNetworkArg,
    ]
    return plan
  }

  /// Joins if that is asked for, and runs the components until SIGTERM or SIGINT.
  func run(_ plan: NodePlan, logger: Logger) async throws {
    var plan = plan
    guard join != nil || (token == nil && caHash == nil && !joinOnly) else {
      throw ValidationError("--token, --ca-hash and --join-only need --join")
    }
    guard plan.kubeconfig.isEmpty ? bootstrapKubeconfig == nil : join == nil else {
      throw ValidationError("give either --join, or --kubeconfig with an optional --bootstrap-kubeconfig")
    }
    let registries = try RegistryHosts(mirrors: registryMirror, httpRegistries: httpRegistry)
    guard registries.isEmpty || !joinOnly else {
      throw ValidationError("--registry-mirror and --http-registry belong to the command that runs the node")
    }
    guard vxlanPort == nil || !joinOnly else {
      throw ValidationError("--vxlan-port belongs to the command that runs the node")
    }
    let state = NodeState(directory: stateDir)
    let joining = try clusterJoin(state, logger)
    guard joining != nil || state.hasJoined || !plan.kubeconfig.isEmpty else {
      throw ValidationError(
        "\(stateDir) holds no node's credentials. Run the command that `tern token create` prints, "
          + "or give --kubeconfig or --simulated.")
    }
    var runtime: InstalledRuntime?
    if plan.kubeconfig.isEmpty {
      runtime = try await checkMachine(for: plan, isFatal: !state.hasJoined, logger)
      try await joining?.join.run(token: joining?.token, plan: plan, timeout: joinTimeout.duration)
      try state.complete(&plan)
      if let runtime {
        NodePreparation.adapt(&plan, to: runtime, logger: logger)
        await loadBuiltInImages(into: runtime, logger)
        if joinOnly {
          await ImageFolder.importAll(into: imageStore(of: runtime), record: imageRecord, logger: logger)
        }
      }
      if joinOnly { return }
    } else {
      try prepareKubeconfig(of: plan)
    }
    let lock = try DirectoryLock(runDir)
    defer { withExtendedLifetime(lock) {} }
    if let runtime {
      let file = runDir + "/pending-images"
      ImageFolder.beginImport(
        into: imageStore(of: runtime), record: imageRecord, pendingFile: file, logger: logger)
      plan.pendingImagesFile = file
    }
    if plan.components.contains(.kubelet) { await install(registries, logger) }
    await NodePreparation.prepare(&plan, logger: logger)
    try await Self.guardPods(of: plan)
    try await BlockingThread.run { [plan, runDir] in
      var supervisor = NodeSupervisor(plan, runDirectory: runDir, logger: logger)
      try supervisor.run()
    }
  }

  /// The kubelet may start pods before the node network's first pass.
  private static func guardPods(of plan: NodePlan) async throws {
    // An invalid command line is reported when the node network starts.
    guard plan.components.contains(.nodeNetwork),
      let network = try? NodeNetworkCommand.parse(Array(plan.arguments(of: .nodeNetwork).dropFirst())),
      let ranges = try? network.node.clusterRanges()
    else { return }
    do { try await network.configurator.prepareForPods(clusterRanges: ranges) } catch {
      throw CommandFailure("no pod is started, because its traffic could leave in clear: \(error)")
    }
  }

  private func clusterJoin(_ state: NodeState, _ logger: Logger) throws -> (
    join: ClusterJoin, token: BootstrapToken?
  )? {
    guard let join else { return nil }
    let servers = try JoinFlags.servers(join, flag: "--join")
    let pins = (caHash ?? "").lowercased().split(separator: ",").map(String.init)
    guard !pins.isEmpty, pins.allSatisfy(ClusterInfo.isPin) else {
      throw ValidationError("--join needs --ca-hash with sha256: and 64 hexadecimal digits")
    }
    let parsed = token.flatMap(BootstrapToken.init)
    guard token == nil || parsed != nil else {
      throw ValidationError("--token must have the form abcdef.0123456789abcdef")
    }
    // Without --join-only this process runs for longer than the token is valid.
    if let parsed { ProcessArguments.erase(parsed.secret) }
    return (ClusterJoin(servers: servers, pins: pins, state: state, logger: logger), parsed)
  }

  /// A node that has joined starts anyway: its runtime may be about to, and the other components do not need it.
  private func checkMachine(for plan: NodePlan, isFatal: Bool, _ logger: Logger) async throws(CommandFailure)
    -> InstalledRuntime?
  {
    let (problems, runtime) = await NodeRequirements.examine(for: plan)
    guard problems.isEmpty || !isFatal else {
      throw CommandFailure(
        "this machine cannot be a node yet:\n" + problems.map { "- " + $0 }.joined(separator: "\n"))
    }
    for problem in problems { logger.warning("\(problem)") }
    return runtime
  }

  /// A failure does not stop the node, whose pods may not need these registries.
  private func install(_ registries: RegistryHosts, _ logger: Logger) async {
    let endpoint = containerRuntimeEndpoint ?? InstalledRuntime.defaultEndpoint
    let runtime = registries.isEmpty ? nil : try? await InstalledRuntime(endpoint: endpoint)
    if let problem = runtime.flatMap(RegistryHosts.problem) { logger.error("\(problem)") }
    do {
      try registries.write(to: runtime?.registryDirectory ?? RegistryHosts.defaultDirectory)
    } catch {
      logger.error("\(error)")
    }
  }

  private var imageRecord: String { stateDir + "/imported-images" }

  private func imageStore(of runtime: InstalledRuntime) -> ImageStore? {
    runtime.name == "cri-o"
      ? nil : ImageStore(endpoint: containerRuntimeEndpoint ?? ImageStore.defaultEndpoint)
  }

  /// Without them the node still works, if its runtime pulls a sandbox image from a registry.
  private func loadBuiltInImages(into runtime: InstalledRuntime, _ logger: Logger) async {
    do {
      guard let store = imageStore(of: runtime) else {
        return try await ContainersStorage.installBuiltInImages(sandboxImage: runtime.sandboxImage)
      }
      try await store.installBuiltInImages()
      if let name = runtime.sandboxImage { try await store.provideSandboxImage(named: name) }
    } catch {
      logger.warning("cannot load the sandbox image \(runtime.sandboxImage ?? BuiltInImages.pause): \(error)")
    }
  }

  /// All components read the kubeconfig as they start, so a bootstrap must create it before the kubelet would.
  private func prepareKubeconfig(of plan: NodePlan) throws(CommandFailure) {
    var settings = NodeCredentials.Settings(nodeName: "", kubeconfig: plan.kubeconfig)
    settings.bootstrapKubeconfig = bootstrapKubeconfig
    if let certDir { settings.certificateDirectory = certDir }
    do { _ = try ClientCertificateSource(settings) } catch { throw CommandFailure("--kubeconfig: \(error)") }
  }
}
