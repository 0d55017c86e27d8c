import ArgumentParser
import BatchControllers
import CommandSupport
import ComponentHost
import ComponentSupport
import ControllerRuntime
import ControllerSet
import CoreControllers
import Host
import KubeClient
import KubeObject
import Logging
import NetworkControllers
import NodeControllers
import NodeLiveness
import PolicyControllers
import StorageControllers
import TLS
import TimeZones
import WorkloadControllers

struct ControllerManagerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "controller-manager",
    abstract: "Run the controllers of workloads, endpoints, nodes, volumes and identity.",
    discussion: """
      Any number of instances can run. The one that holds the Lease kube-system/kube-controller-manager works, \
      and the others keep their caches warm. On SIGTERM it releases the Lease. Options that \
      kube-controller-manager also has use its names, and the default port is its 10257.

      \(DurationArgument.help)

      Controllers: \(AllControllers.names.joined(separator: ", ")).
      """)

  @OptionGroup(title: "Connection") var connection: ConnectionOptions

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      "Comma-separated controllers to run: * is all, NAME enables one, and -NAME disables it.",
      valueName: "names"))
  var controllers = ["*"]

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Send each controller's requests as its own service account. Off by default.", valueName: "true|false"))
  var useServiceAccountCredentials: BooleanArgument?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      """
      Take the Lease before it expires if the Node with the leader's --instance-name is silent. All API servers must \
      be Tern's, which refuse a former leader's writes. Off by default.
      """, valueName: "true|false"))
  var replaceSilentLeader: BooleanArgument?

  @Option(
    help: ArgumentHelp("Only MaxUnavailableStatefulSet=true|false is supported.", valueName: "gates"))
  var featureGates: String?

  @Option(
    name: .customLong("terminated-pod-gc-threshold"),
    help: ArgumentHelp("Terminated pods above which the oldest are deleted. 0 keeps all.", valueName: "count")
  )
  var terminatedPodThreshold = 12_500

  @Option(help: ArgumentHelp("Endpoints in one EndpointSlice.", valueName: "count"))
  var maxEndpointsPerSlice = 100

  @Option(help: ArgumentHelp("Addresses of one Endpoints subset that are mirrored.", valueName: "count"))
  var mirroringMaxEndpointsPerSubset = 1000

  @Option(
    name: .customLong("cluster-dns"),
    help: ArgumentHelp(
      "Keep the Service kube-system/kube-dns at this address, for the nodes that run `tern dns`.",
      valueName: "address"))
  var clusterDNS: String?

  @Flag(help: "Approve kubelets' requests for serving certificates that name only their own addresses.")
  var approveKubeletServingCertificates = false

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Hand claims to the provisioner of their class. On by default.", valueName: "true|false"))
  var enableDynamicProvisioning: BooleanArgument?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Never detach a volume that an unhealthy node has not unmounted. Off by default.",
      valueName: "true|false"))
  var disableForceDetachOnTimeout: BooleanArgument?

  @Flag(help: "Create the storage class local-path, and give its claims directories on their nodes.")
  var enableLocalPathProvisioner = false

  @Option(help: ArgumentHelp("Directory on each node for the volumes of local-path.", valueName: "path"))
  var localPathDirectory = StorageControllerSet.Settings().localPathDirectory

  @Option(help: ArgumentHelp("Image with a shell, for the helper pods of local-path.", valueName: "image"))
  var localPathHelperImage = StorageControllerSet.Settings().localPathHelperImage

  @Option(help: ArgumentHelp("Interval at which autoscalers read metrics.", valueName: "duration"))
  var horizontalPodAutoscalerSyncPeriod: DurationArgument = 15

  @Option(help: ArgumentHelp("Deviation from a target that causes no scaling.", valueName: "fraction"))
  var horizontalPodAutoscalerTolerance = 0.1

  @Option(
    help: ArgumentHelp("Time for which a recommendation prevents scaling below it.", valueName: "duration"))
  var horizontalPodAutoscalerDownscaleStabilization: DurationArgument = 300

  @Option(
    help: ArgumentHelp(
      "Time after a pod's start in which its CPU counts only if it is ready.", valueName: "duration"))
  var horizontalPodAutoscalerCpuInitializationPeriod: DurationArgument = 300

  @Option(
    help: ArgumentHelp("Time after a pod's start in which it has not been ready yet.", valueName: "duration"))
  var horizontalPodAutoscalerInitialReadinessDelay: DurationArgument = 30

  @OptionGroup(title: "Nodes") var nodes: NodeControllerOptions
  @OptionGroup(title: "Keys and certificates") var signing: SigningOptions
  @OptionGroup(title: "Leader election") var election: ElectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: ServingOptions

  func validate() throws {
    try useServiceAccountCredentials?.validate("--use-service-account-credentials")
    try replaceSilentLeader?.validate("--replace-silent-leader")
    try enableDynamicProvisioning?.validate("--enable-dynamic-provisioning")
    try disableForceDetachOnTimeout?.validate("--disable-force-detach-on-timeout")
  }

  func run() async throws {
    let selection: ControllerSelection
    do { selection = try ControllerSelection(controllers) } catch {
      throw ValidationError("--controllers: \(error)")
    }
    // It comes first, so that no change after the settings were read is missed. They report what cannot be read.
    let caFiles = try? WatchedFiles(signing.caFiles) { _ in }
    var settings = try settings()
    var process = try ComponentProcess(
      name: StandInManager.managerLease.name, connection: connection, election: election, serving: serving,
      defaultPort: 10257)
    if settings.core.caBundle.isEmpty {
      settings.core.caBundle = try Self.caBundle(of: process.options.config)
    }
    let reconcilers = AllControllers.all(settings).filter { selection.includes($0.name) }
    for name in selection.unsupported { process.logger.warning("\(name) is not supported, and will not run") }
    if let warning = settings.nodes.warning { process.logger.warning("\(warning)") }
    if useServiceAccountCredentials?.isTrue == true {
      process.options.serviceAccounts = reconcilers.map(\.serviceAccount).filter { !$0.isEmpty }
    }
    if selection.includes("node-lifecycle-controller") { process.options.unelected = NodeSilenceController() }
    process.options.election?.replacesSilentHolder = replaceSilentLeader?.isTrue == true
    if let holder = process.options.election?.identity {
      process.options.election?.annotations[StandInManager.controllersAnnotation] = StandInManager.annotation(
        holder: holder, controllers: reconcilers.map(\.name))
    }
    try await process.run { [settings, logger = process.logger] host in
      var (settings, caFiles) = (settings, caFiles)
      while !Task.isCancelled {
        let manager = ControllerManager(
          reconcilers: AllControllers.all(settings).filter { selection.includes($0.name) },
          seed: ComponentProcess.seed)
        // The controllers are values that hold their CAs, so new CAs need new controllers.
        try await withThrowingTaskGroup(of: Reload?.self) { group in
          group.addTask {
            try await host.run(manager)
            return nil
          }
          group.addTask { [caFiles, signing] in await Self.nextReload(of: caFiles, signing, logger) }
          for try await result in group {
            group.cancelAll()
            guard let (files, core) = result else { continue }
            caFiles = files
            settings.core.signers = core.signers
            if !core.caBundle.isEmpty { settings.core.caBundle = core.caBundle }
          }
        }
      }
    }
  }

  private typealias Reload = (files: WatchedFiles<Void>, settings: CoreControllerSettings)

  /// Returns when the CAs' files have changed and can be used, or nil when the task is cancelled.
  private static func nextReload(of files: WatchedFiles<Void>?, _ signing: SigningOptions, _ logger: Logger)
    async -> Reload?
  {
    var files = files
    while await Task.nextRound(of: .seconds(1)) {
      do {
        guard try files?.poll(apply: { _ in }) == true, let files else { continue }
        let settings = try signing.settings()
        logger.notice("the CAs have changed, so the controllers start again")
        return (files, settings)
      } catch {
        logger.error("cannot reload the CAs, so the previous ones stay in use: \(error)")
      }
    }
    return nil
  }

  private func settings() throws -> AllControllers.Settings {
    var settings = AllControllers.Settings()
    settings.nodes = try nodes.settings()
    settings.policy = try autoscalerSettings()
    settings.workloads.honorsStatefulSetMaxUnavailable = try honorsStatefulSetMaxUnavailable()
    let capacities = NetworkControllerSettings.sliceCapacities
    settings.network.maxEndpointsPerSlice = try Self.checked(
      maxEndpointsPerSlice, in: capacities, "--max-endpoints-per-slice")
    settings.network.mirroringMaxEndpointsPerSubset = try Self.checked(
      mirroringMaxEndpointsPerSubset, in: capacities, "--mirroring-max-endpoints-per-subset")
    settings.network.clusterDNS = try clusterDNS.map { text in
      guard let address = IPAddress(text) else {
        throw ValidationError("--cluster-dns: expected an IP address of the service range, not '\(text)'")
      }
      return address
    }
    settings.storage = try storageSettings()
    settings.batch.terminatedPodThreshold = max(terminatedPodThreshold, 0)
    settings.batch.timeZones = TimeZoneDatabase.read()
    settings.core = try signing.settings()
    settings.core.approvesKubeletServingCertificates = approveKubeletServingCertificates
    return settings
  }

  private func storageSettings() throws -> StorageControllerSet.Settings {
    let parts = localPathDirectory.split(separator: "/")
    guard localPathDirectory.hasPrefix("/"), !parts.isEmpty, !parts.contains(".."), !parts.contains(".")
    else {
      throw ValidationError(
        "--local-path-directory: expected an absolute path such as /var/lib/tern/volumes, not '\(localPathDirectory)'"
      )
    }
    var settings = StorageControllerSet.Settings()
    settings.enableDynamicProvisioning = enableDynamicProvisioning?.isTrue ?? true
    settings.disableForceDetachOnTimeout = disableForceDetachOnTimeout?.isTrue ?? false
    settings.enableLocalPathProvisioner = enableLocalPathProvisioner
    settings.localPathDirectory = "/" + parts.joined(separator: "/")
    settings.localPathHelperImage = localPathHelperImage
    return settings
  }

  private func autoscalerSettings() throws -> PolicyControllerSet.Settings {
    guard horizontalPodAutoscalerSyncPeriod.duration > .zero else {
      throw ValidationError("--horizontal-pod-autoscaler-sync-period must be positive")
    }
    var settings = PolicyControllerSet.Settings()
    settings.autoscalerSyncPeriod = horizontalPodAutoscalerSyncPeriod.duration
    settings.autoscalerTolerance = try Self.checked(
      horizontalPodAutoscalerTolerance, in: 0...100, "--horizontal-pod-autoscaler-tolerance")
    settings.downscaleStabilization = horizontalPodAutoscalerDownscaleStabilization.duration
    settings.cpuInitializationPeriod = horizontalPodAutoscalerCpuInitializationPeriod.duration
    settings.initialReadinessDelay = horizontalPodAutoscalerInitialReadinessDelay.duration
    return settings
  }

  private func honorsStatefulSetMaxUnavailable() throws -> Bool {
    let prefix = "MaxUnavailableStatefulSet="
    return try (featureGates ?? "").split(separator: ",").reduce(false) { _, gate in
      guard gate.hasPrefix(prefix), let isOn = Bool(String(gate.dropFirst(prefix.count))) else {
        throw ValidationError("--feature-gates: '\(gate)' is not supported; only \(prefix)true|false is")
      }
      return isOn
    }
  }

  private static func caBundle(of config: KubeConfig) throws -> String {
    switch config.trust {
    case .caBundle(.bytes(let bytes)): String(decoding: bytes, as: UTF8.self)
    case .caBundle(.file(let path)): try CredentialFile.bundle(path, flag: "--kubeconfig")
    case .system, .anyone: ""
    }
  }
}
