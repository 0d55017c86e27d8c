import ArgumentParser
import CBuildInfo
import CommandSupport
import KubeCommands
import LocalCommands
import MachineCommands
import NodeCommands
import SimulateCommands
import StoreCommands
import StoreSimulateCommands
import Supervision

/// The executable that is shipped. Every role of Tern is one of its subcommands.
@main
struct Tern: RootCommand {
  static let configuration = CommandConfiguration(
    commandName: "tern",
    abstract: "A highly available Kubernetes control plane on a replicated store with the etcd v3 API.",
    discussion: """
      Start with `tern up`, which runs three masters and two API servers on this machine with a live view. \
      For a cluster of several machines, run `tern init` on the first and `tern join` on the others. \
      The roles at the end of the list are usually started for you.

      \(exitCodesHelp)
      """,
    version: TernVersion.text(commit: String(cString: tern_build_commit())),
    groupedSubcommands: [
      CommandGroup(
        name: "Local cluster", subcommands: [KubeCommand.up, KubeCommand.down]),
      CommandGroup(
        name: "Machine",
        subcommands: MachineCommands.all + [
          KubeCommand.token, KubeCommand.certs, KubeCommand.kubeconfig, KubeCommand.image,
        ]),
      CommandGroup(
        name: "Monitoring", subcommands: [KubeCommand.status, TopCommand.self, KubeCommand.dashboard]),
      CommandGroup(
        name: "Store",
        subcommands: [
          StoreCommand.master, StoreCommand.etcd, MachineCommands.member, StoreCommand.snapshot,
          StoreSimulateCommand.check,
        ]),
      CommandGroup(
        name: "Test and benchmark",
        subcommands: [
          KubeCommand.failover, StoreCommand.bench, KubeCommand.benchAPI, KubeCommand.benchScheduler,
          SimulateCommand.self,
        ]),
      CommandGroup(
        name: "Control plane role",
        subcommands: [
          KubeCommand.apiServer, KubeCommand.scheduler, KubeCommand.controllerManager,
          KubeCommand.cloudControllerManager, KubeCommand.balance, KubeCommand.credentials,
        ]),
      CommandGroup(
        name: "Node role",
        subcommands: [
          NodeSubcommand.node, NodeSubcommand.kubelet, NodeSubcommand.proxy, NodeSubcommand.nodeNetwork,
          NodeSubcommand.dns,
        ]),
      CommandGroup(name: "Machine role", subcommands: MachineCommands.roles + [KubeCommand.nodeMachine]),
    ])

  static func main() async {
    let arguments = ProcessName.arguments(in: CommandLine.arguments)
    if let subcommand = arguments?.first { ProcessName.adopt(subcommand: subcommand) }
    await runSubcommand(arguments: arguments) {
      try await StoreCommand.runEtcd(commit: String(cString: tern_build_commit()))
    }
  }
}
