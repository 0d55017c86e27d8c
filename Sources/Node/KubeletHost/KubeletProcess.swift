internal import ComponentConfig
internal import ComponentHost
internal import ContainerRuntime
internal import ControllerRuntime
internal import DeviceAllocation
internal import DevicePlugins
internal import Glibc
internal import HTTP
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import KubeletServer
package import Logging
internal import MachineIdentity
internal import MetricTypes
internal import NIOCore
internal import NIOPosix
internal import NodeCredentials
internal import NodeVolumes
internal import PluginRegistration
internal import PodEnvironment
internal import Primitives
internal import Sockets
internal import Supervision

/// A kubelet on a real machine: its core, connected to the API servers, the container runtime, the pods' files
/// and its own HTTPS API.
///
/// Stopping it stops no pod. The next one finds them in the runtime.
package struct KubeletProcess: Sendable {
  private static let manifestPeriod = Duration.seconds(1)

  private let configuration: KubeletConfiguration
  private let node: NodeDescription
  /// The hard limits of all pods. They are above the eviction thresholds, so eviction comes before the OOM killer.
  private let podLimits: FieldMap<Quantity>
  private let readManifest: ManifestReader
  private let logger: Logger

  package init(
    _ configuration: KubeletConfiguration, logger: Logger, readManifest: @escaping ManifestReader
  ) throws {
    func read(_ path: String) -> String? {
      (try? SmallFile.read(path, limit: 1 << 20)).map { String(decoding: $0, as: UTF8.self) }
    }
    var configuration = configuration
    configuration.adapt(
      hasCgroupV2: read(MachineRequirements.controllersFile) != nil,
      limitsSwap: MachineInfo.limitsSwap(cgroupMountPoint: configuration.runtime.cgroupMountPoint),
      topology: MachineInfo.topology())
    for warning in configuration.warnings { logger.warning("ignoring a setting: \(warning)") }
    if getenv("WATCHDOG_USEC") != nil {
      logger.warning("this kubelet does not notify systemd's watchdog; remove WatchdogSec from its unit")
    }
    self.configuration = configuration
    self.readManifest = readManifest
    self.logger = logger
    let limitsProcesses = configuration.runtime.podPIDsLimit != nil || configuration.runtime.reservedPIDs > 0
    let problems = configuration.machine.problems(limitsProcesses: limitsProcesses, read: read)
    guard problems.isEmpty else {
      throw CommandFailure(problems.joined(separator: "\n"), status: .configuration)
    }
    guard let address = configuration.node.addresses.first ?? MachineIdentity.defaultAddress else {
      throw CommandFailure(
        "this machine has no default route to take its address from; give --node-ip", status: .configuration)
    }
    try Directories.create(configuration.environment.rootDirectory)
    let machine = try MachineInfo.read(rootDirectory: configuration.environment.rootDirectory)
    func description(_ thresholds: [EvictionThreshold]) -> NodeDescription {
      configuration.node.description(
        name: configuration.nodeName, address: address,
        capacity: FieldMap(machine.capacity.sorted { $0.key < $1.key }), thresholds: thresholds)
    }
    podLimits = description([]).allocatable
    var node = description(configuration.kubelet.evictionThresholds)
    node.port = configuration.server.port
    node.info = machine.system.with { $0.kubeletVersion = NodeDescription.kubeletVersion }
    self.node = node
  }

  /// Whether the serving certificate is for the addresses that a cloud gives to the Node.
  private var followsCloud: Bool {
    node.usesExternalCloudProvider && configuration.credentials.serving == .requested
  }

  /// Runs until the task is cancelled. Throws only if it cannot start.
  package func run() async throws {
    // Clients of the HTTPS API must not take the descriptors that pods' files need.
    FileLimit.raise()
    if let score = configuration.oomScoreAdjustment {
      // As upstream, it goes on if it lacks the capability to lower the score.
      do { try OOMScore.adjust(to: score) } catch {
        logger.warning("oomScoreAdj: cannot set the kubelet's score to \(score): \(error.cause)")
      }
    }
    // Two kubelets would remove each other's pods.
    let lock = try DirectoryLock(configuration.environment.rootDirectory)
    defer { withExtendedLifetime(lock) {} }
    for error in KernelDefaults(processDirectory: "/proc").apply() {
      logger.warning("\(error); set it on the machine")
    }
    // Streams and certificates have a thread of their own, so that `kubectl cp` delays no Lease.
    let serving = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    var settings = configuration.credentials
    settings.addresses = followsCloud ? [] : node.addresses
    let credentials = try NodeCredentials(settings, group: serving, logger: logger)
    let host = ComponentHost(.init(name: "kubelet", config: credentials.clientConfig()), logger: logger)
    logger.info("starting the node \(node.name) at \(node.addresses.map(\.text).joined(separator: ", "))")
    // Pods decide how many ConfigMaps and Secrets are watched, how large they are and how often they change. So
    // those are received and decoded on a thread of their own too.
    let sourceLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    let sourceClient = try host.makeClient(on: sourceLoop)
    defer { sourceClient.close() }
    var environmentSettings = configuration.environment
    (environmentSettings.nodeIPs, environmentSettings.allocatable) = (node.addresses, node.allocatable)
    let volumes = try NodeVolumes(
      root: environmentSettings.rootDirectory, nodeName: node.name, client: sourceClient, on: sourceLoop,
      logger: logger)
    let environment = PodEnvironment(
      settings: environmentSettings, client: sourceClient, volumes: volumes, on: sourceLoop, logger: logger)
    try await host.run(KubeletComponent(Kubelet(node, settings: configuration.kubelet))) { link in
      try await run(link, credentials, environment, volumes, sources: sourceLoop, serving: serving.next())
    }
  }

  private func run(
    _ link: ComponentLink<KubeletComponent>, _ credentials: NodeCredentials, _ environment: PodEnvironment,
    _ volumes: NodeVolumes, sources: any EventLoop, serving: any EventLoop
  ) async throws {
    let deliver: @Sendable (Kubelet.Input) -> Void = { input in link.send { $0.deliver(input, at: $1) } }
    // The Node's status is not written before the runtime has reported, so it never lacks these.
    deliver(.heldVolumes(volumes.inheritedVolumes))
    // A device plugin decides how much it sends, so those have a thread of their own.
    let (root, deviceLoop) = (
      configuration.environment.rootDirectory, MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    )
    let devices = DevicePlugins(rootDirectory: root, on: deviceLoop, logger: logger) {
      deliver(.devices($0))
    }
    let drivers = ResourceDrivers(
      rootDirectory: root, nodeName: node.name, on: deviceLoop, logger: logger,
      send: { await link.client.perform($0) }, deliver: { deliver(.claims($0)) })
    for problem in PluginDirectories(root: root).label() {
      logger.warning("plugins in unprivileged containers may not work: \(problem)")
    }
    let podResources = PodResourcesServer(rootDirectory: root) {
      let kubelet = await link.read { component, _ in component.kubelet }
      let (pods, devices) = kubelet.podResources
      return PodResources(pods: pods, devices: devices, claims: kubelet.claims)
    }
    let plugins = PluginWatcher(
      directory: volumes.registryDirectory,
      handlers: ["CSIPlugin": volumes, "DevicePlugin": devices, "DRAPlugin": drivers],
      on: sources, logger: logger)
    // Pods decide how many probes there are and how much they return, so those stay off the thread of the Lease.
    let runtimeLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    for loop in [runtimeLoop, deviceLoop, sources, serving] { loop.joinHeartbeat() }
    let runtime = ContainerRuntime(
      runtimeSettings, environment: environment, devicePlugins: devices, on: runtimeLoop, logger: logger,
      deliver: deliver)
    let backend = NodeBackend(link: link, runtime: runtime, document: configuration.document) { text in
      credentials.writeMetrics(into: &text)
      await environment.writeMetrics(into: &text)
      await devices.writeMetrics(into: &text)
      await podResources.writeMetrics(into: &text)
    }
    var server: KubeletServer?
    if configuration.servesAPI {
      var api = configuration.server
      // Upstream's 0.0.0.0 stands for both families, as it does in Go.
      if api.address == "0.0.0.0", node.addresses.contains(where: \.isIPv6) { api.address = "::" }
      server = try await KubeletServer.start(
        api, tls: credentials.servingContext(), reviewer: link.client, backend: backend,
        on: serving, logger: logger)
    }
    let health = try await serveHealth(of: backend, on: serving)
    await withDiscardingTaskGroup { tasks in
      let listed: @Sendable () async -> [IPAddress] = {
        await link.read { component, _ in component.kubelet.servingAddresses }
      }
      tasks.addTask { await credentials.run(addresses: followsCloud ? listed : nil) }
      // A child task would otherwise run on the thread of the Lease, even inside an actor.
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await environment.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await runtime.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await volumes.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await plugins.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await devices.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await drivers.run() }
      tasks.addTask(executorPreference: globalConcurrentExecutor) {
        await podResources.run(on: deviceLoop, logger: logger)
      }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await forwardReports(of: volumes, link) }
      tasks.addTask(executorPreference: globalConcurrentExecutor) {
        for await event in environment.events { link.send { _, _ in [.event(event)] } }
      }
      tasks.addTask(executorPreference: globalConcurrentExecutor) {
        await watchManifests(environment, deliver)
      }
      tasks.addTask(executorPreference: globalConcurrentExecutor) { await delayShutdown(link, deliver) }
      for await effect in link.effects {
        switch effect {
        case .call(let call): runtime.submit(call)
        case .reclaimImages: runtime.reclaimImages()
        case .podCIDRs(let ranges): await runtime.assign(podCIDRs: ranges)
        case .devices(let effect):
          // A pod starts only when its checkpoint is saved, so by then the runtime knows its CPUs.
          if case .save(let checkpoint) = effect, let cpus = checkpoint.cpus { await runtime.assign(cpus) }
          devices.submit(effect)
        case .claims(let effect): drivers.submit(effect)
        case .unmount(let uid):
          tasks.addTask(executorPreference: globalConcurrentExecutor) {
            while (try? await environment.unmountVolumes(podUID: uid)) == nil {
              guard (try? await Task.sleep(for: .milliseconds(200))) != nil else { return }
            }
            deliver(.unmounted(podUID: uid))
          }
        }
      }
    }
    await server?.stop()
    await health?.drain(deadline: .now())
  }

  private var runtimeSettings: ContainerRuntime.Settings {
    var settings = configuration.runtime
    settings.nodeIPs = node.addresses
    if configuration.node.requiresAddresses {
      settings.linkProblem = { [addresses = node.addresses] in MachineIdentity.problem(withOwn: addresses) }
    }
    for (resource, amount) in podLimits { settings.allocatable[resource] = amount }
    let home = getenv("HOME").map { String(cString: $0) } ?? ""
    settings.nodeLogins = NodeLogins(rootDirectory: settings.rootDirectory, home: home)
    return settings
  }

  private func forwardReports(of volumes: NodeVolumes, _ link: ComponentLink<KubeletComponent>) async {
    for await report in volumes.reports {
      switch report {
      case .holds(let holds): link.send { $0.deliver(.volumeHolds(holds), at: $1) }
      case .event(let event): link.send { _, _ in [.event(event)] }
      }
    }
  }

  private func delayShutdown(_ link: ComponentLink<KubeletComponent>, _ deliver: (Kubelet.Input) -> Void)
    async
  {
    let lock: ShutdownLock
    do {
      lock = try ShutdownLock(timeout: ShutdownStage.duration(of: configuration.kubelet.shutdownStages))
    } catch {
      return logger.warning("a shutdown of the machine will not wait for pods: \(error)")
    }
    defer { lock.release() }
    while !lock.isRequested {
      guard await Task.nextRound(of: .seconds(1)) else { return }
    }
    deliver(.shutdown)
    while (try? await Task.sleep(for: .milliseconds(100))) != nil {
      if await link.read({ component, _ in component.kubelet.hasShutDown }) { return }
    }
  }

  /// Waits until they can be listed, or a static pod that runs could be taken for a new one. Nil if it is cancelled.
  private func inheritedPods(_ environment: PodEnvironment) async -> Set<String>? {
    repeat {
      do { return Set(try await environment.podUIDs()) } catch {
        logger.error("static pods have to wait: \(error)")
      }
    } while (try? await Task.sleep(for: .seconds(10))) != nil
    return nil
  }

  private func watchManifests(_ environment: PodEnvironment, _ deliver: (Kubelet.Input) -> Void) async {
    guard !configuration.staticPodPath.isEmpty else { return deliver(.staticPods([])) }
    guard let inherited = await inheritedPods(environment) else { return }
    var directory = ManifestDirectory(
      path: configuration.staticPodPath, read: readManifest,
      isInherited: { inherited.contains(Kubelet.staticPodUID(of: $0, nodeName: node.name)) })
    while !Task.isCancelled {
      let scan = directory.scan()
      for problem in scan.problems { logger.error("\(problem)") }
      for warning in scan.warnings { logger.warning("\(warning)") }
      if let pods = scan.pods { deliver(.staticPods(pods)) }
      await Task.nextRound(of: Self.manifestPeriod)
    }
  }

  /// `/healthz` without TLS or authentication, which kubeadm and service managers ask.
  private func serveHealth(of backend: NodeBackend, on loop: any EventLoop) async throws -> WebServer? {
    let (address, port) = configuration.health
    guard port > 0 else { return nil }
    var limits = WebServer.Limits()
    limits.maxConnections = 64
    do {
      return try await WebServer.start(host: address, port: port, group: loop, tls: nil, limits: limits) {
        let problems = $0.path == "/healthz" ? await backend.healthProblems() : nil
        let (status, text) =
          problems.map { $0.isEmpty ? (200, "ok") : (500, $0.joined(separator: "\n")) }
          ?? (404, "not found: try /healthz")
        return .full(status: status, headers: ["content-type": "text/plain"], body: Array(text.utf8))
      }
    } catch {
      throw CommandFailure(
        "cannot listen on \(address) port \(port): \(error); choose another --healthz-port, or 0 for none")
    }
  }
}
