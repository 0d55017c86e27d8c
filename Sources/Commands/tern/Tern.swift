import ArgumentParser
import CBuildInfo
import CommandSupport
import KubeCommands
import MachineCommands
import NodeCommands
import SimulateCommands
import StoreCommands

/// The executable that is shipped. Every role of Tern is one of its subcommands.
@main
struct Tern: RootCommand {
  static let configuration = CommandConfiguration(
    commandName: "tern",
    abstract: "A highly available Kubernetes control plane on a replicated store with the etcd v3 API.",
    discussion: """
      Start with `tern up`, which runs three masters and two API servers on this machine with a live view.

      \(exitCodesHelp)
      """,
    version: TernVersion.text(commit: String(cString: tern_build_commit())),
    subcommands: MachineCommands.all + [
      StoreCommand.master, StoreCommand.etcd, KubeCommand.up, KubeCommand.down, KubeCommand.status,
      KubeCommand.dashboard, KubeCommand.top, KubeCommand.image,
      KubeCommand.nodeMachine, KubeCommand.failover,
      KubeCommand.apiServer, KubeCommand.scheduler, KubeCommand.controllerManager, NodeSubcommand.node,
      NodeSubcommand.kubelet,
      NodeSubcommand.proxy,
      NodeSubcommand.nodeNetwork, NodeSubcommand.dns, KubeCommand.cloudControllerManager,
      KubeCommand.token, KubeCommand.credentials, KubeCommand.balance, StoreCommand.bench,
      KubeCommand.benchAPI,
      KubeCommand.benchScheduler,
      StoreCommand.member, KubeCommand.certs, StoreCommand.snapshot, StoreCommand.check,
      SimulateCommand.self,
    ])

  static func main() async {
    // Under this name it takes kube-apiserver's place in kubeadm's manifest.
    let isAPIServer = CommandLine.arguments.first?.split(separator: "/").last == "kube-apiserver"
    await runSubcommand(arguments: isAPIServer ? ["apiserver"] + CommandLine.arguments.dropFirst() : nil) {
      try await StoreCommand.runEtcd(commit: String(cString: tern_build_commit()))
    }
  }
}
