internal import HostNetworking
internal import KubeObject
internal import MachineState

/// The machine's own links, routes and ports.
struct NetworkFacts: Sendable {
  struct Link: Sendable {
    var name: String
    var mtu: Int
    /// Its addresses, with the lengths of their networks.
    var networks: [CIDR]
  }

  struct Route: Sendable {
    var destination: CIDR
    var link: String
  }

  /// A port of the machine's roles on which something listens.
  struct Listener: Sendable {
    var port: Int
    var role: MachineConfiguration.Role
    /// Such as `nginx (process 712)`. Nil if no process could be found.
    var process: String?
    var isTern = false
  }

  static let podBridge = "cni0"

  var configuration: MachineConfiguration
  var cluster: ClusterOutline
  /// Whether `init` or `join` has written the machine's configuration, so that its servers may be running.
  var hasJoined = false
  /// Nil if they could not be listed.
  var links: [Link]?
  /// Without those that lead to pods.
  var routes: [Route] = []
  var listeners: [Listener] = []
  /// The hardware addresses of the machines that claim the floating address and are no masters.
  var floatingClaims: [String] = []

  var ownLink: Link? { links?.first { $0.networks.contains { $0.address == configuration.address } } }
  var ownNetwork: CIDR? { ownLink?.networks.first { $0.address == configuration.address } }

  var findings: [Finding] { address + ports + bridgeMTU + ranges + floatingAddress }

  private var address: [Finding] {
    guard links != nil else { return [] }
    let text = configuration.address.text
    if let ownLink { return [Finding(.ok, "address", "\(text) is on \(ownLink.name)")] }
    return [
      Finding(
        .error, "address", "no link of this machine has the address \(text)",
        remedy: hasJoined
          ? "Give the address back to the machine, and make it static."
          : "Choose one of those that `ip address` shows.")
    ]
  }

  private var ports: [Finding] {
    listeners.filter { !(hasJoined && $0.isTern) }.map { listener in
      // The role's arguments may move it to another port, and a server of ours may just have exited.
      let hasDefaults = configuration.arguments[listener.role, default: []].allSatisfy {
        LabelsAndTaints.isArgument($0) || ExternalAddresses.isArgument($0) || CloudInstance.isArgument($0)
      }
      let isCertain = hasDefaults && (listener.process != nil || !hasJoined)
      return Finding(
        isCertain ? .error : .warning, "ports",
        "\(listener.process ?? "another process") listens on port \(listener.port), which `tern "
          + "\(listener.role.rawValue)` needs",
        remedy: listener.isTern
          ? "Stop a cluster of `tern up` with `tern down`. For one of separate units, run `tern adopt`."
          : "Stop that program, or move it to another port.")
    }.orPassed("ports", "no other program has a port of Tern's")
  }

  private var bridgeMTU: [Finding] {
    guard let ownLink, let bridge = links?.first(where: { $0.name == Self.podBridge }),
      bridge.mtu > ownLink.mtu
    else { return [] }
    return [
      Finding(
        .warning, "mtu",
        "the pods' bridge \(bridge.name) has the MTU \(bridge.mtu), but \(ownLink.name) only \(ownLink.mtu)",
        remedy:
          "Drain the node and reboot it, so that the bridge and the pods are created with the link's MTU.")
    ]
  }

  private var ranges: [Finding] {
    guard let pods = cluster.podNetwork, let services = cluster.serviceNetwork else { return [] }
    let choice = "`tern init` takes other ranges, but those of a cluster cannot be changed."
    var findings: [Finding] = []
    if pods.overlaps(services) {
      let text = "the pod network \(pods.text) overlaps the Service network \(services.text)"
      findings.append(Finding(.error, "ranges", text, remedy: choice))
    }
    let machines = [configuration.address] + cluster.masters.map(\.address)
    for (name, range) in [("pod network", pods), ("Service network", services)] {
      if let machine = machines.first(where: range.contains) {
        let text = "the \(name) \(range.text) contains the machine \(machine.text)"
        findings.append(
          Finding(.error, "ranges", text, remedy: "Give the machine another address. " + choice))
        continue
      }
      // Another plugin has routes of its own to the pods.
      if range == pods, cluster.networkMode == .external { continue }
      // A VPN replaces the default route by its two halves, which hide nothing.
      for route in routes where route.destination.prefix > 1 && range.overlaps(route.destination) {
        findings.append(
          Finding(
            .warning, "ranges",
            "the \(name) \(range.text) overlaps the route to \(route.destination.text) on \(route.link)",
            remedy: "An address in both reaches only one of them. Move or remove that network. " + choice))
      }
    }
    return findings.orPassed("ranges", "\(pods.text) and \(services.text) overlap no route")
  }

  private var floatingAddress: [Finding] {
    guard configuration.kind == .master, let floating = cluster.floatingAddress, let ownLink,
      let ownNetwork
    else { return [] }
    let check = "floating-address"
    // While this master holds it, the link has it as a network of one address.
    guard ownLink.networks.contains(where: { $0.hostMask != 0 && $0.contains(floating) }) else {
      return [
        Finding(
          .error, check, "\(floating.text) is not in \(ownNetwork.text), the network of \(ownLink.name)",
          remedy: "Choose a free address of the link that all masters share, or use a load balancer."
            + (hasJoined ? " `tern settings` takes either, with --address or --endpoint." : ""))
      ]
    }
    let remedy =
      "Choose an address that no machine has and no DHCP server gives out, or take it from that machine."
    if let master = cluster.masters.first(where: { $0.address == floating }) {
      return [Finding(.error, check, "\(floating.text) is the address of \(master.name)", remedy: remedy)]
    }
    guard floatingClaims.isEmpty else {
      return [
        Finding(.error, check, "\(floating.text) is in use by \(floatingClaims.listed)", remedy: remedy)
      ]
    }
    return [Finding(.ok, check, "no machine but the masters has \(floating.text)")]
  }
}

extension CIDR {
  fileprivate func overlaps(_ other: CIDR) -> Bool { contains(other.network) || other.contains(network) }
}
