internal import HostNetworking
internal import KubeObject
internal import MachineState

/// Whether a machine that has joined, and its masters, are where the cluster expects them.
struct AddressFacts: Sendable {
  var configuration: MachineConfiguration
  /// Those of the machine's links.
  var local: [IPAddress]
  /// Its Node's. Nil if the API does not respond, or has no such Node.
  var registered: [IPAddress]?
  /// On a node: none of its API servers accepts a connection.
  var hasLostMasters = false
  var isOnOtherHardware = false

  private static let command = "tern move"

  var findings: [Finding] {
    let check = "address"
    if let lost = configuration.addresses.first(where: { !local.contains($0) }) {
      guard !isOnOtherHardware else {
        return [
          Finding(
            .error, check, "this machine lacks its address \(lost.text), and has another UUID or machine ID",
            remedy: "If it is a clone, run `tern reset`. If no other machine has its name:\n" + Self.command)
        ]
      }
      let hasAnother = local.contains { $0.family == lost.family && $0.isGlobalUnicast }
      return [
        Finding(
          .error, check, "no link of this machine has its address \(lost.text)",
          remedy:
            "Give the address back, or take a new one. That keeps all data, and no container restarts:\n"
            + Self.command, command: hasAnother ? Self.command : nil)
      ]
    }
    if hasLostMasters {
      return [
        Finding(
          .error, check, "no master is at an address that this node knows",
          remedy: "Start them. If they have other addresses now, run this on them and then here:\n"
            + Self.command,
          command: Self.command)
      ]
    }
    guard let registered, !registered.isEmpty, !registered.contains(configuration.address) else { return [] }
    let problem = "its Node has \(registered.map(\.text).listed), and not \(configuration.address.text)"
    // The cloud decides which address is internal. The certificate that a master issues to its own kubelet has only
    // the configured one.
    if configuration.arguments[.node, default: []].contains(ExternalCloud.flag),
      let chosen = registered.first(where: { local.contains($0) })
    {
      guard configuration.kind == .master else { return [] }
      return [
        Finding(
          .error, check, problem,
          remedy: "`kubectl logs` and `exec` fail until this machine uses the cloud's InternalIP:\n"
            + "\(Self.command) --node-ip \(chosen.text)")
      ]
    }
    return [
      Finding(
        .error, check, problem,
        remedy:
          "If another Node has that address, run `tern move` there, or delete that Node if its machine is gone. "
          + "After an edit of machine.yaml:\nsystemctl restart tern")
    ]
  }
}
