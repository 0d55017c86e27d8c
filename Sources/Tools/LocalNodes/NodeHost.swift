import Glibc
package import Host
import KubeObject
import PKI
package import StoreConfiguration

/// This machine as the host of one cluster's real nodes.
///
/// Invariant: the names of the bridge, the links, the nftables tables and the cgroups follow from the data
/// directory. So clusters do not collide, and any process can remove what another has left.
package struct NodeHost: Sendable {
  /// The cluster's data directory, absolute.
  package let directory: String
  /// Such as `tern-1a2b3c`. With a node's number it fits into the 15 bytes of a link's name.
  package let name: String

  package init(dataDirectory: String) {
    directory = Directories.absolute(dataDirectory)
    name = "tern-" + Hex.encode(SHA256.hash(Array(directory.utf8)).prefix(3))
  }

  var bridge: NodeBridge { NodeBridge(name: name, directory: directory) }
  var storeTable: HostTable {
    HostTable(family: .inet, identifier: name + "-store", file: directory + "/tern.store.nft")
  }
  package var planFile: String { directory + "/tern.network" }

  /// Whether the nodes' network exists, as it does from `tern up` until `tern down`.
  package var isActive: Bool { bridge.exists }

  package func node(_ number: Int) -> LocalNode { LocalNode(host: self, number: number) }

  /// The nodes that have a directory, also those beyond the configured count.
  package var nodes: [LocalNode] {
    (1...NodeConfiguration.maxRealNodes).map(node).filter { access($0.directory, F_OK) == 0 }
  }

  /// The ranges of the last run with real nodes, if there was one.
  package func savedPlan() throws(CommandFailure) -> AddressPlan? {
    guard access(planFile, F_OK) == 0 else { return nil }
    guard let plan = AddressPlan(SystemFile.text(planFile)) else {
      throw CommandFailure(
        "\(planFile) is unreadable or corrupt. Restore it, or choose another directory with --data-dir.")
    }
    return plan
  }

  /// Why real nodes cannot run here, or nil if they can.
  package func obstacle() -> String? {
    guard geteuid() == 0 else { return "real nodes need root" }
    let missing = NodePrograms.missingPackages
    guard missing.isEmpty else { return "real nodes need the packages \(missing.joined(separator: ", "))" }
    let cgroup = NodeCgroup(name: name + "-probe", recordFile: directory + "/tern.cgroups")
    defer { try? cgroup.remove() }
    do {
      try Executable.ip(
        ["link add name v0 type veth peer name v1", "link add name b0 type bridge"], isolated: true)
      try Executable("nft").run(["add table ip probe"], isolated: true)
      _ = try cgroup.create()
      return nil
    } catch {
      return "real nodes need namespaces and cgroups (\(error))"
    }
  }

  /// Creates the nodes' network, or completes the one that exists.
  /// - Parameter hasServices: Whether API servers have run in this data directory before.
  package func createNetwork(
    _ nodes: NodeConfiguration, apiServers: Int, hasServices: Bool, store: StoreFilter
  ) throws(CommandFailure) -> AddressPlan {
    let lock = try NetworkLock()
    defer { withExtendedLifetime(lock) {} }
    let previous = try savedPlan()
    var plan = try AddressPlan.choose(
      nodes.ranges, previous: hasServices || isActive ? previous : nil,
      fixedServices: hasServices || isActive ? previous?.services ?? AddressPlan.defaultServices : nil,
      routes: HostRoute.current.filter { !$0.link.hasPrefix(name) })
    plan.family = nodes.ipFamily
    if hasServices, case let fixed = previous?.family ?? .ipv4, fixed != plan.family {
      throw CommandFailure(
        "nodes.ip-family is \"\(plan.family)\", but the cluster in this data directory has \"\(fixed)\", which cannot "
          + "be changed. Write that, or choose another directory with --data-dir.", status: .configuration)
    }
    if isActive, plan != previous {
      throw CommandFailure(
        "the nodes' address ranges cannot change while the cluster runs. Stop it with `tern down` first.",
        status: .busy)
    }
    do {
      try SmallFile.replace(planFile, with: Array(plan.text.utf8))
    } catch {
      throw CommandFailure("\(error)")
    }
    try bridge.create(plan, apiServers: apiServers, masquerades: nodes.masquerades)
    try storeTable.set(store.chains)
    do {
      try BridgeFilter.load()
    } catch {
      StandardError.print(
        "warning: without the kernel module br_netfilter, pods reach no Service on their own node: \(error)")
    }
    let chains = (try? Executable("nft").run(["list", "chains"])) ?? ""
    for warning in bridge.firewallWarnings(chains: chains) { StandardError.print("warning: " + warning) }
    return plan
  }

  /// Removes every process, link, rule and cgroup of the nodes. Their mounts go with their processes.
  package func removeAll() throws(CommandFailure) {
    for node in nodes { try node.removeRemains() }
    guard isActive else { return }
    let lock = try NetworkLock()
    defer { withExtendedLifetime(lock) {} }
    try storeTable.set(nil)
    try bridge.remove()
  }
}
