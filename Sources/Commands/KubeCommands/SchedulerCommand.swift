import ArgumentParser
import CommandSupport
import ComponentSupport
import Host
import Logging
import MachineIdentity
import Scheduler

struct SchedulerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "scheduler",
    abstract: "Assign pods to nodes.",
    discussion: """
      Any number of instances can run. The one that holds the Lease kube-system/kube-scheduler works, and the \
      others keep their caches warm. On SIGTERM it releases the Lease. It needs the rights of the user \
      system:kube-scheduler. Options that kube-scheduler also has use its names, and the default port is its 10259.

      \(DurationArgument.help)
      """)

  @Option(
    help: ArgumentHelp(
      """
      KubeSchedulerConfiguration with profiles, plugins, weights and plugin arguments. Its clientConnection and \
      leaderElection apply where options keep their defaults.
      """, valueName: "file"), completion: .file())
  var config: String?

  @OptionGroup(title: "Connection") var connection: ConnectionOptions
  @OptionGroup(title: "Leader election") var election: ElectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: ServingOptions

  func run() async throws {
    let configuration = try SchedulerConfiguration(path: config)
    let process = try ComponentProcess(
      name: "kube-scheduler", connection: connection.completed(by: configuration.clientConnection),
      election: election.completed(by: configuration.leaderElection), serving: serving, defaultPort: 10259)
    if !configuration.ignoredKeys.isEmpty {
      process.logger.warning(
        "--config: these fields have no effect: \(configuration.ignoredKeys.joined(separator: ", "))")
    }
    let scheduler = Scheduler(
      configuration: configuration, seed: ComponentProcess.seed, hostName: MachineIdentity.hostName,
      stopwatch: { Clocks.uptime })
    try await process.run(scheduler)
  }
}

extension SchedulerConfiguration {
  /// Reads the file that `--config` names. Without one, this is the default configuration.
  init(path: String?) throws(CommandFailure) {
    self.init()
    guard let path else { return }
    let bytes: [UInt8]
    do {
      bytes = try SmallFile.read(path, limit: 1 << 20)
    } catch {
      throw CommandFailure("--config: \(error)", status: .configuration)
    }
    do {
      self = try SchedulerConfiguration(parsing: bytes)
    } catch {
      throw CommandFailure("--config: \(path): \(error)", status: .configuration)
    }
  }
}

extension ConnectionOptions {
  fileprivate func completed(by file: SchedulerConfiguration.ClientConnection) throws -> Self {
    let defaults = try Self.parse([])
    var options = self
    options.kubeconfig = kubeconfig ?? file.kubeconfig
    if qps == defaults.qps, let qps = file.qps { options.qps = qps }
    if burst == defaults.burst, let burst = file.burst, burst > 0 { options.burst = burst }
    return options
  }
}

extension ElectionOptions {
  fileprivate func completed(by file: SchedulerConfiguration.LeaderElection) throws -> Self {
    func argument(_ duration: Duration?) -> DurationArgument? {
      duration.flatMap { DurationArgument(argument: String($0 / .seconds(1))) }
    }
    let defaults = try Self.parse([])
    var options = self
    options.leaderElect = leaderElect ?? file.isEnabled.map(BooleanArgument.init(booleanLiteral:))
    if leaseDuration == defaults.leaseDuration, let duration = argument(file.leaseDuration) {
      options.leaseDuration = duration
    }
    options.renewDeadline = renewDeadline ?? argument(file.renewDeadline)
    options.retryPeriod = retryPeriod ?? argument(file.retryPeriod)
    options.resourceName = resourceName ?? file.resourceName
    if resourceNamespace == defaults.resourceNamespace, let namespace = file.resourceNamespace {
      options.resourceNamespace = namespace
    }
    return options
  }
}
