package import ArgumentParser

/// The subcommands that do not depend on Kubernetes, nor on a simulator.
package enum StoreCommand {
  package static let master: any ParsableCommand.Type = MasterCommand.self
  package static let member: any ParsableCommand.Type = MemberCommand.self
  package static let etcd: any ParsableCommand.Type = EtcdCommand.self
  package static let down: any ParsableCommand.Type = DownCommand.self
  package static let failover: any ParsableCommand.Type = FailoverCommand.self
  package static let bench: any ParsableCommand.Type = BenchCommand.self
  package static let certs: any ParsableCommand.Type = CertsCommand.self
  package static let checkData: any ParsableCommand.Type = CheckDataCommand.self
  package static let snapshot: any ParsableCommand.Type = SnapshotCommand.self

  /// That of `tern member`, for an executable that has its own `remove`.
  package static func memberConfiguration(remove: any ParsableCommand.Type) -> CommandConfiguration {
    MemberCommand.makeConfiguration(remove: remove)
  }

  /// Runs `tern etcd` if the command line asks for it, and returns whether it did.
  package static func runEtcd(commit: String) async throws -> Bool {
    guard let arguments = EtcdCommand.arguments(in: CommandLine.arguments) else { return false }
    try await EtcdCommand.run(arguments, commit: commit)
    return true
  }
}
