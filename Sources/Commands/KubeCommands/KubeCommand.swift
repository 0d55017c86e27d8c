package import ArgumentParser

/// The subcommands that depend on Kubernetes.
package enum KubeCommand {
  package static let up: any ParsableCommand.Type = UpCommand.self
  package static let status: any ParsableCommand.Type = StatusCommand.self
  package static let apiServer: any ParsableCommand.Type = APIServerCommand.self
  package static let balance: any ParsableCommand.Type = BalanceCommand.self
  package static let benchAPI: any ParsableCommand.Type = BenchAPICommand.self
}
