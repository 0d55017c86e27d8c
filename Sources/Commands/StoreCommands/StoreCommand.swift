package import ArgumentParser

/// The subcommands that do not depend on Kubernetes, HTTP or TLS.
package enum StoreCommand {
  package static let master: any ParsableCommand.Type = MasterCommand.self
  package static let member: any ParsableCommand.Type = MemberCommand.self
  package static let down: any ParsableCommand.Type = DownCommand.self
  package static let failover: any ParsableCommand.Type = FailoverCommand.self
  package static let bench: any ParsableCommand.Type = BenchCommand.self
  package static let certs: any ParsableCommand.Type = CertsCommand.self
  package static let check: any ParsableCommand.Type = CheckCommand.self
  package static let snapshot: any ParsableCommand.Type = SnapshotCommand.self
  package static let simulate: any ParsableCommand.Type = SimulateCommand.self
}
