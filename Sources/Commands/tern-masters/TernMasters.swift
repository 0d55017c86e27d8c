import ArgumentParser
import CBuildInfo
import CommandSupport
import Host
import LocalCommands
import StoreCommands

/// The quick start: the masters, the live view and the dashboard, without Kubernetes and the simulators. `tern` is built from
/// the same objects and more.
@main
struct TernMasters: RootCommand {
  private static let name = "tern-masters"

  static let configuration = CommandConfiguration(
    commandName: name,
    abstract: "The masters of Tern, without Kubernetes: a replicated store with the etcd v3 API.",
    discussion: """
      Start with `\(name) up`, which runs three masters on this machine with a live view. `tern up` goes on \
      with their data, and adds Kubernetes.

      \(exitCodesHelp)
      """,
    version: TernVersion.text(commit: String(cString: tern_build_commit())),
    groupedSubcommands: [
      CommandGroup(
        name: "Local cluster",
        subcommands: [UpCommand.self, StoreCommand.down, StoreCommand.failover, StoreCommand.bench]),
      CommandGroup(
        name: "Monitoring", subcommands: [StatusCommand.self, TopCommand.self, DashboardCommand.self]),
      CommandGroup(
        name: "Store",
        subcommands: [
          StoreCommand.master, StoreCommand.etcd, StoreCommand.member, StoreCommand.snapshot,
          StoreCommand.certs, CheckCommand.self,
        ]),
    ])

  static func main() async {
    ProgramName.current = name
    await runSubcommand { try await StoreCommand.runEtcd(commit: String(cString: tern_build_commit())) }
  }
}

/// A running master verifies its data in a child process, with `check data`.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Verify stored data.", subcommands: [StoreCommand.checkData])
}
