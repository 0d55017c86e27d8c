package import ArgumentParser

/// The subcommands that depend on Kubernetes, apart from those that run on a node.
package enum KubeCommand {
  package static let up: any ParsableCommand.Type = UpCommand.self
  package static let down: any ParsableCommand.Type = DownCommand.self
  package static let image: any ParsableCommand.Type = ImageCommand.self
  package static let nodeMachine: any ParsableCommand.Type = NodeMachineCommand.self
  package static let status: any ParsableCommand.Type = StatusCommand.self
  package static let dashboard: any ParsableCommand.Type = DashboardCommand.self
  package static let failover: any ParsableCommand.Type = FailoverCommand.self
  package static let apiServer: any ParsableCommand.Type = APIServerCommand.self
  package static let controllerManager: any ParsableCommand.Type = ControllerManagerCommand.self
  package static let scheduler: any ParsableCommand.Type = SchedulerCommand.self
  package static let cloudControllerManager: any ParsableCommand.Type = CloudControllerManagerCommand.self
  package static let token: any ParsableCommand.Type = TokenCommand.self
  package static let certs: any ParsableCommand.Type = CertsCommand.self
  package static let kubeconfig: any ParsableCommand.Type = KubeconfigCommand.self
  package static let credentials: any ParsableCommand.Type = CredentialsCommand.self
  package static let balance: any ParsableCommand.Type = BalanceCommand.self
  package static let benchAPI: any ParsableCommand.Type = BenchAPICommand.self
  package static let benchScheduler: any ParsableCommand.Type = BenchSchedulerCommand.self
}
