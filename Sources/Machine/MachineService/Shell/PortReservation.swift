internal import KubeClient
internal import MachineState
internal import NFTables
internal import Netlink
internal import Programs

/// Keeps the table of `ReservedPorts` in the kernel. Like the rules that it precedes, it stays when the service stops.
enum PortReservation {
  private static let interval = Duration.seconds(2)

  /// Runs until the task is cancelled. It follows the machine's files, and outlasts a reload of the firewall.
  static func run(_ machine: Machine) async {
    var loaded: ReservedPorts?
    await RetryLoop.run("keep Services and host ports away from Tern's ports", logger: machine.logger) {
      let wanted =
        machine.isMaster
        ? ReservedPorts(machine.configuration, settings: try ClusterSettings.load(machine.layout))
        : ReservedPorts(machine.configuration, servers: try machine.kubeconfig().servers)
      let table = KernelTable(.reservedPorts, socket: try NetlinkSocket(.netfilter))
      if try wanted != loaded || !table.contains(chains: wanted.chains, elements: []) {
        try await Program("nft").run(["-f", "-"], input: Array(wanted.script.utf8))
        loaded = wanted
      }
      try await Task.sleep(for: interval)
    }
  }
}
