import ArgumentParser
import KubeCommands
import MachineState
import NodeCommands
import StoreCommands

/// Checks the flags of a machine's roles with the parsers of those subcommands, and runs none of them.
enum RoleFlags {
  /// Returns why the role would refuse these flags, or nil.
  static func problem(of role: MachineConfiguration.Role, _ flags: [String]) -> String? {
    let command: any ParsableCommand.Type =
      switch role {
      case .master: StoreCommand.master
      case .apiserver: KubeCommand.apiServer
      case .balance: KubeCommand.balance
      case .scheduler: KubeCommand.scheduler
      case .controllerManager: KubeCommand.controllerManager
      case .cloudControllerManager: KubeCommand.cloudControllerManager
      case .node: NodeSubcommand.node
      }
    // Without a floating address, the balancer's generated flags lack this one.
    let needed = role == .balance ? ["--listen=192.0.2.1:\(MachineLayout.floatingPort)"] : []
    do {
      return try NodeSubcommand.problem(withComponentsOf: command.parse(needed + flags))
    } catch {
      return command.message(for: error).split(separator: "\n").first.map(String.init)
        ?? "it would only print its help"
    }
  }
}
