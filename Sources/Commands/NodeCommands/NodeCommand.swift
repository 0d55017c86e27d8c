import ArgumentParser
import CommandSupport
import ComponentHost
import ComponentSupport
import Host
import KubeObject
import Logging
import NodeSupervisor
import SimulatedNodes
import StoreConfiguration

struct NodeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node",
    abstract: "Run this machine as a node, or run simulated nodes.",
    discussion: """
      A node is four processes, which this command starts and restarts: `tern kubelet`, `tern proxy`, `tern dns` \
      and `tern node-network`. They end with it, and containers keep running. So that pods can resolve names \
      during a restart, `tern dns` stays for up to 30 seconds. A node needs root and containerd.

      `tern token create` prints the command with --join that adds this machine to a cluster. From then on, \
      `tern node` alone runs the node. With --kubeconfig it uses credentials that were made in another way.

      With --simulated it registers nodes, renews their Leases and takes their pods through the whole life cycle, but runs \
      no container. The nodes have the label tern.dev/simulated=true. They work with any API server, \
      scheduler and controller manager, and need the rights of an administrator.

      Simple commands such as `false`, `sleep 5` and `sh -c 'sleep 1; exit 3'` do what they say. Any other \
      container runs until it is stopped if its restart policy is Always, and otherwise exits with 0 after a \
      second. An image with a name or tag such as 404 or nonexistent cannot be pulled. These annotations of \
      a pod override that: simulated.tern.dev/run-time, exit-code, ready, ready-after and stop-time.

      A node's number determines its address. Give processes in one cluster different numbers with \
      --first-index. Nodes stay registered when the process stops, and a restart resumes their pods. \
      It listens on no port unless --secure-port is given.

      \(DurationArgument.help)
      """)

  @Option(help: ArgumentHelp("Number of simulated nodes to run in this process.", valueName: "count"))
  var simulated: Int?

  @Option(help: ArgumentHelp("A node's name is this prefix and its number.", valueName: "text"))
  var namePrefix = "node-"

  @Option(help: ArgumentHelp("Number of the first node.", valueName: "number"))
  var firstIndex = 1

  @Option(help: ArgumentHelp("CPU capacity of each node.", valueName: "quantity"))
  var cpu = "32"

  @Option(help: ArgumentHelp("Memory capacity of each node.", valueName: "quantity"))
  var memory = "128Gi"

  @Option(help: ArgumentHelp("Number of pods that each node can run.", valueName: "count"))
  var maxPods = 110

  @Option(
    help: ArgumentHelp(
      "Spread the nodes over this many zones, named zone-1, zone-2 and so on. With 0 they have no zone.",
      valueName: "count"))
  var zones = 0

  @Option(help: ArgumentHelp("Comma-separated labels to give each node.", valueName: "key=value"))
  var nodeLabels: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      Duration of the nodes' Leases, in whole seconds. They are renewed four times as often. Defaults to 4s \
      for up to 100 nodes, and grows to 40s for 1,000 or more.
      """, valueName: "duration"))
  var leaseDuration: DurationArgument?

  @Flag(
    inversion: .prefixedNo,
    help: "Provision volumes for the StorageClass `simulated`, which becomes the default if there is none.")
  var volumeProvisioner = true

  @Flag(
    inversion: .prefixedNo,
    help: "Record Events such as Started and Killing, not only warnings. The default for up to 100 nodes.")
  var normalEvents: Bool?

  @OptionGroup(title: "Real nodes") var real: RealNodeOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var serving: ServingOptions

  func run() async throws {
    guard let simulated else { return try await runRealNode() }
    guard !real.isGiven else {
      throw ValidationError("the options of real nodes do not apply to --simulated")
    }
    let settings = try settings(count: simulated)
    var process = try ComponentProcess(
      name: "simulated-nodes", connection: connection, election: nil, serving: serving, defaultPort: 0)
    // An API server that hangs must be left before the Leases run out.
    process.options.pingAfter = min(settings.leaseDuration / 4, .seconds(4))
    try await process.run(SimulatedNodes(settings))
  }

  private func runRealNode() async throws {
    let simulatedOnly = [
      ("--name-prefix", namePrefix != "node-"), ("--first-index", firstIndex != 1), ("--cpu", cpu != "32"),
      ("--memory", memory != "128Gi"), ("--zones", zones != 0), ("--master", connection.master != nil),
      ("--secure-port", serving.securePort != nil), ("--tls-cert-file", serving.tlsCertFile != nil),
    ]
    if let (flag, _) = simulatedOnly.first(where: \.1) {
      throw ValidationError("\(flag) needs --simulated; to give a kubelet a flag, use --kubelet-arg")
    }
    var plan = try real.plan()
    plan.kubeconfig = connection.kubeconfig ?? ""
    plan.labels = try labels().map { "\($0.key)=\($0.value)" }.sorted()
    plan.logLevel = serving.log.logLevel.rawValue
    plan.logFormat = serving.log.logFormat.rawValue
    var kubeletFlags = maxPods == 110 ? [] : ["--max-pods=\(maxPods)"]
    if let leaseDuration { kubeletFlags.append("--node-lease-duration=\(leaseDuration.seconds)") }
    plan.extraArguments[.kubelet, default: []].insert(contentsOf: kubeletFlags, at: 0)
    let lock = try serving.claim.map { try DirectoryLock($0) }
    defer { withExtendedLifetime(lock) {} }
    try await real.run(plan, logger: serving.log.logger(name: "node"))
  }

  private func settings(count simulated: Int) throws -> SimulatedNodes.Settings {
    let numbers = SimulatedNodes.Settings.numbers
    guard numbers.contains(firstIndex) else {
      throw ValidationError("--first-index must be between 0 and \(numbers.upperBound), not \(firstIndex)")
    }
    let most = numbers.upperBound - firstIndex + 1
    guard (1...most).contains(simulated) else {
      throw ValidationError("--simulated must be between 1 and \(most), not \(simulated)")
    }
    // The name is also the value of the label kubernetes.io/hostname.
    let lastName = "\(namePrefix)\(firstIndex + simulated - 1)"
    if let problem = (NameRules.dnsSubdomain(lastName) + NameRules.labelValue(lastName)).first {
      throw ValidationError("--name-prefix: '\(lastName)' is not a valid name for a node: \(problem)")
    }
    guard (1...1_000_000).contains(maxPods) else {
      throw ValidationError("--max-pods must be between 1 and 1000000, not \(maxPods)")
    }
    guard (0...1000).contains(zones) else {
      throw ValidationError("--zones must be between 0 and 1000, not \(zones)")
    }
    var settings = SimulatedNodes.Settings(count: simulated)
    settings.leaseDuration =
      leaseDuration?.duration ?? NodeConfiguration.defaultLeaseDuration(count: simulated)
    let (seconds, fraction) = settings.leaseDuration.components
    guard (2...3600).contains(seconds), fraction == 0 else {
      throw ValidationError("--lease-duration must be a whole number of seconds between 2s and 1h")
    }
    settings.namePrefix = namePrefix
    settings.firstIndex = firstIndex
    settings.cpu = try Self.quantity(cpu, flag: "--cpu", example: "4 or 500m")
    settings.memory = try Self.quantity(memory, flag: "--memory", example: "16Gi")
    settings.maxPods = maxPods
    settings.zones = zones
    settings.labels = try labels()
    settings.provisionsVolumes = volumeProvisioner
    settings.recordsNormalEvents = normalEvents ?? (simulated <= 100)
    return settings
  }

  private static func quantity(_ text: String, flag: String, example: String) throws -> Quantity {
    guard let quantity = Quantity(text), quantity.sign > 0 else {
      throw ValidationError("\(flag): expected a positive quantity such as \(example), not '\(text)'")
    }
    return quantity.roundedToMilli
  }

  private func labels() throws -> [String: String] {
    var labels: [String: String] = [:]
    for label in nodeLabels.flatMap({ $0.split(separator: ",") }) {
      let parts = label.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2 else {
        throw ValidationError("--node-labels: expected key=value, not '\(label)'")
      }
      if let problem = (NameRules.qualifiedName(parts[0]) + NameRules.labelValue(parts[1])).first {
        throw ValidationError("--node-labels: '\(label)' is not a valid label: \(problem)")
      }
      labels[parts[0]] = parts[1]
    }
    return labels
  }
}
