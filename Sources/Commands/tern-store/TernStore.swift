import ArgumentParser
import CBuildInfo
import CommandSupport
import StoreCommands
import StoreSimulateCommands

/// The store without Kubernetes. Builds with failpoints, planted bugs or sanitizers use it, because it
/// compiles much faster than `tern`.
@main
struct TernStore: RootCommand {
  static let configuration = CommandConfiguration(
    commandName: "tern-store",
    abstract: "The replicated store of Tern, without Kubernetes.",
    discussion: """
      This executable is for tests of the store. Its subcommands are the same as those of `tern`.

      \(exitCodesHelp)
      """,
    version: TernVersion.text(commit: String(cString: tern_build_commit())),
    subcommands: [
      StoreCommand.master, StoreCommand.etcd, StoreCommand.down, StoreCommand.failover, StoreCommand.bench,
      StoreCommand.member, StoreCommand.certs, StoreCommand.snapshot, StoreSimulateCommand.check,
      StoreSimulateCommand.simulate,
    ])

  static func main() async {
    await runSubcommand { try await StoreCommand.runEtcd(commit: String(cString: tern_build_commit())) }
  }
}
