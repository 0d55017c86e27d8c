import Glibc
import Host
import KubeObject

/// The veth pair between the bridge and one node, and this machine's routes through that node.
struct NodeLink {
  let name: String
  let bridge: String
  let address: IPAddress
  let plan: AddressPlan

  private var hardwareAddress: String { NodeBridge.hardwareAddress(for: address) }

  /// Creates the pair, with eth0 in the network namespace of the process.
  func create(for process: Int32) throws(CommandFailure) {
    try Executable.ip([
      "link add \(name) type veth peer name eth0 address \(hardwareAddress) netns \(process)",
      "link set \(name) master \(bridge) up",
    ])
  }

  /// Runs in the node.
  func configureInside() throws(CommandFailure) {
    try Executable.ip([
      "link set lo up", "address add \(address.text)/\(plan.nodes.prefix) dev eth0", "link set eth0 up",
      "route add default via \(plan.gateway.text)",
    ])
    // A node forwards Service traffic out of the link by which it came.
    for setting in ["all", "eth0"] {
      try SystemFile.write("0", to: "/proc/sys/net/ipv4/conf/\(setting)/send_redirects")
    }
  }

  func route(pods: CIDR) throws(CommandFailure) {
    try Executable.ip(["route replace \(pods.text) via \(address.text) dev \(bridge)"])
  }

  /// Offers this node as the way to Services. The route is on the veth and not on the bridge, so it goes
  /// away with the node, and the kernel takes the next. The node that has run longest has the lowest metric.
  func routeServices() throws(CommandFailure) {
    let metric = Clocks.monotonicNanoseconds() / 1_000_000_000
    try Executable.ip([
      // The bridge takes the responses to ARP requests for itself.
      "neighbour replace \(address.text) lladdr \(hardwareAddress) dev \(name) nud permanent",
      "route append \(plan.services.text) via \(address.text) dev \(name) onlink src \(plan.gateway.text) metric \(metric)",
    ])
  }

  static func remove(_ name: String) throws(CommandFailure) {
    guard NodeBridge.linkExists(name) else { return }
    do {
      try Executable.ip(["link delete \(name)"])
    } catch {
      // The kernel also removes it, with the node's namespace.
      if NodeBridge.linkExists(name) { throw error }
    }
  }

  /// The pod ranges that a CNI configuration list gives to the host-local plugin.
  static func podRanges(inCNIConfiguration bytes: [UInt8]) -> [CIDR] {
    let plugins = (try? JSONValue.parse(bytes))?.array(at: "plugins") ?? []
    return plugins.flatMap { $0.array(at: "ipam", "ranges") }.flatMap { set -> [CIDR] in
      guard case .array(let ranges) = set else { return [] }
      return ranges.compactMap { CIDR($0.string(at: "subnet")) }
    }
  }
}
