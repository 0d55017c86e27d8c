import Glibc
import Host
import KubeObject

/// The veth pair between the bridge and one node, and this machine's routes through that node.
struct NodeLink {
  let name: String
  let bridge: String
  let number: Int
  let plan: AddressPlan

  var address: IPAddress { plan.node(number) }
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
    // Nobody else has the node's addresses, and detecting duplicates would delay its start by a second or two.
    for setting in plan.ipv6 == nil ? [] : ["default", "eth0"] {
      try SystemFile.write("0", to: "/proc/sys/net/ipv6/conf/\(setting)/accept_dad")
    }
    try Executable.ip([
      "link set lo up", "address add \(address.text)/\(plan.nodes.prefix) dev eth0", "link set eth0 up",
      "route add default via \(plan.gateway.text)",
    ])
    if let ipv6 = plan.ipv6 {
      try Executable.ip([
        "address add \(ipv6.node(number).text)/\(ipv6.nodes.prefix) dev eth0 nodad",
        "route add default via \(ipv6.gateway.text)",
      ])
    }
    // A node forwards Service traffic out of the link by which it came.
    for setting in ["all", "eth0"] {
      try SystemFile.write("0", to: "/proc/sys/net/ipv4/conf/\(setting)/send_redirects")
    }
  }

  func route(pods: CIDR) throws(CommandFailure) {
    guard let stack = plan.stacks.first(where: { $0.pods.contains(pods.network) }) else { return }
    try Executable.ip(["route replace \(pods.text) via \(stack.node(number).text) dev \(bridge)"])
  }

  /// Offers this node as the way to Services. The route is on the veth and not on the bridge, so it goes
  /// away with the node, and the kernel takes the next. The node that has run longest has the lowest metric.
  /// With `includingPods` it is also the way to all pods, whose places only another network plugin knows.
  func routeServices(of stack: AddressPlan, includingPods: Bool) throws(CommandFailure) {
    let metric = Clocks.monotonicNanoseconds() / 1_000_000_000
    // IPv6 refuses a gateway that is in the bridge's network. Any other does, because its entry is permanent.
    let gateway = stack.gateway.isIPv6 ? "fe80::\(number)" : address.text
    // The bridge takes the responses to ARP requests for itself.
    let neighbor = "neighbour replace \(gateway) lladdr \(hardwareAddress) dev \(name) nud permanent"
    let routes = ([stack.services] + (includingPods ? [stack.pods] : [])).map {
      "route append \($0.text) via \(gateway) dev \(name) onlink src \(stack.gateway.text) metric \(metric)"
    }
    try Executable.ip([neighbor] + routes)
  }

  /// Makes this node the last choice as the way to Services, as if it had just started. A node that is cut off
  /// keeps its veth, so the kernel would not take the next route by itself.
  func demoteServiceRoutes() throws(CommandFailure) {
    for stack in plan.stacks {
      // It may have none.
      try? Executable.ip(["route delete \(stack.services.text) dev \(name)"])
      try routeServices(of: stack, includingPods: false)
    }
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
