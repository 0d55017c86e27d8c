import KubeObject

/// The nftables commands that cut a group of processes off from everything but each other.
///
/// A packet names no process. A socket keeps the cgroup in which it was created, so the sockets that exist are
/// matched by their addresses, and later ones by a cgroup into which the processes have been moved.
///
/// A packet that the group sends over loopback is marked, and dropped on arrival unless it is for the group.
/// If it were dropped on its way out, the sender of a datagram would get an error in place of silence.
struct PartitionRules {
  struct Cgroup: Hashable {
    /// Relative to /sys/fs/cgroup.
    var path: String
    /// Its distance from the root of the hierarchy.
    var level: Int
  }

  /// In a cgroup namespace, older kernels count levels from a root that the process cannot see.
  private static let hiddenLevels = 8

  let table: String
  let mark: UInt32
  let sockets: [ProcessSocket]
  let cgroups: [Cgroup]

  /// These have no effect on packets yet. The kernel removes a table with the flag `owner` when its creator exits.
  var preparation: [String] {
    var commands = ["add table inet \(table) { flags owner; }"]
    for hook in ["output", "input"] {
      commands.append("add chain inet \(table) \(hook) { type filter hook \(hook) priority filter; }")
    }
    commands += ["senders", "receivers", "outbound", "inbound"].map { "add chain inet \(table) \($0)" }
    commands += [
      // In WSL2's mirrored mode, connections to 127.0.0.1 leave by `loopback0`.
      rule("outbound", #"oifname { "lo", "loopback0" } meta mark set \#(mark) accept"#),
      rule("outbound", "drop"), rule("inbound", "meta mark \(mark) accept"), rule("inbound", "drop"),
    ]
    commands += matches(own: "s", other: "d").map { rule("senders", $0 + " goto outbound") }
    commands += matches(own: "d", other: "s").map { rule("receivers", $0 + " goto inbound") }
    return commands
  }

  /// One transaction, which begins the partition.
  var activation: String {
    [
      rule("output", "jump senders"), rule("input", "jump receivers"),
      rule("input", "meta mark \(mark) drop"),
    ]
    .joined(separator: "; ")
  }

  private func rule(_ chain: String, _ text: String) -> String { "add rule inet \(table) \(chain) \(text)" }

  /// `own` is the side of a packet, `s` or `d`, on which the group is.
  private func matches(own: String, other: String) -> [String] {
    let listeners = sockets.filter { $0.remote == nil }
    // The rule for a listener covers the connections that it has accepted.
    let connections = sockets.filter { socket in
      !listeners.contains { $0.transport == socket.transport && $0.local.port == socket.local.port }
    }
    let byAddress = (listeners + connections).map { socket -> String in
      let local = Self.match(socket.local, socket.transport, side: own)
      return socket.remote.map { local + " " + Self.match($0, socket.transport, side: other) } ?? local
    }
    let byCgroup = cgroups.flatMap { cgroup -> [String] in
      (0...Self.hiddenLevels).map { "socket cgroupv2 level \(cgroup.level + $0) \"\(cgroup.path)\"" }
    }
    return byAddress + byCgroup
  }

  private static func match(_ end: ProcessSocket.End, _ transport: String, side: String) -> String {
    let address = end.address.map { "\($0.isIPv6 ? "ip6" : "ip") \(side)addr \($0.text) " } ?? ""
    return "\(address)\(transport) \(side)port \(end.port)"
  }
}
