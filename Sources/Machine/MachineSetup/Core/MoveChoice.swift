internal import Host
internal import KubeObject
internal import MachineState

/// Decides which addresses a machine takes in `tern move`.
struct MoveChoice: Sendable {
  /// From `--node-ip`.
  var given: [IPAddress] = []
  /// The lasting addresses of the machine's links.
  var local: [IPAddress]
  /// Those from which it reaches the other machines, and then that of its default route.
  var routed: [IPAddress]

  /// `settings` is nil on a node. `counterpart` returns the address of the other family on an address's link.
  func applied(
    to present: MachineConfiguration, settings: ClusterSettings?, counterpart: (IPAddress) -> IPAddress?
  ) throws(CommandFailure) -> MachineConfiguration {
    let family = present.address.family
    if let first = given.first, first.family != family {
      throw usage("--node-ip must begin with an address of the family of \(present.address.text)")
    }
    guard given.count <= present.addresses.count else {
      throw usage("--node-ip takes one address, because the cluster is not dual-stack")
    }
    if let absent = given.first(where: { !local.contains($0) }) {
      throw usage("no link of this machine has the address \(absent.text). Give it the address first.")
    }
    let candidates = given + [present.address] + routed
    guard let address = candidates.first(where: { $0.family == family && local.contains($0) }) else {
      throw usage("no route tells this machine's new address. Give it with --node-ip.")
    }
    var moved = present
    moved.address = address
    if let old = present.secondaryAddress {
      moved.secondaryAddress = given.dropFirst().first ?? (local.contains(old) ? old : counterpart(address))
      guard moved.secondaryAddress != nil else {
        throw usage(
          "the link of \(address.text) has no address of the other family. Give both with --node-ip.")
      }
    }
    // They would override the generated flags. An adopted machine may have such ones.
    let gone = present.addresses.filter { !moved.addresses.contains($0) }
    let stale = present.arguments.values.joined().sorted().first { word in
      word.split { "=,".contains($0) }.contains { IPAddress($0).map(gone.contains) == true }
    }
    if let stale {
      throw usage(
        "the arguments in machine.yaml have the old address, in \(stale). Change or remove that first.")
    }
    guard let settings, address != present.address else { return moved }
    if settings.servedAddresses.contains(address) {
      throw usage("\(address.text) is the API's floating address. Give this machine another.")
    }
    if let range = settings.range(containing: address) {
      throw usage("\(address.text) is in \(range). Give this machine another address.")
    }
    return moved
  }

  private func usage(_ message: String) -> CommandFailure { CommandFailure(message, status: .usage) }
}
