internal import Glibc
internal import KubeObject
internal import PodEnvironment
internal import Programs

/// Removes what the CNI plugins have made for Tern's network. If the runtime has removed the sandboxes, that is only
/// what they share.
enum PodNetworkRemoval {
  private static let ip = Program("ip")
  private static let bridge = "cni0"

  static func run(stateDirectory: String) async throws {
    try await removeLinks()
    for family in ["iptables", "ip6tables"] {
      // Without the program or the table, the plugin cannot have made a rule.
      guard let saved = try? await Program(family + "-save").run(["-t", "nat"]),
        let removal = HostPortRules.removal(from: saved)
      else { continue }
      try await Program(family + "-restore").run(["--noflush", "--wait"], input: Array(removal.utf8))
    }
    try FileTree.removeEntries(of: stateDirectory + "/networks") { $0 == "tern" }
    try FileTree.removeEntries(of: stateDirectory + "/results") { isResult($0) }
    for directory in ["/networks", "/results", ""] { rmdir(stateDirectory + directory) }
  }

  /// The name is NETWORK-SANDBOX-INTERFACE, and another network's name may begin with ours.
  private static func isResult(_ name: String) -> Bool {
    let parts = name.split(separator: "-")
    return parts.count == 3 && parts[0] == "tern"
  }

  private static func removeLinks() async throws {
    let links = try await list(["link", "show"])
    guard links.contains(where: { $0.string(at: "ifname") == bridge }) else { return }
    let ports = links.filter { $0.string(at: "master") == bridge && $0["link_netnsid"] != nil }
    let peers = ports.compactMap { $0["link_netnsid"]?.int }
    let namespaces = try await list(["netns", "list"]).filter { $0["id"]?.int.map(peers.contains) == true }
    // The kernel removes a link by itself when the last process of its peer's namespace has ended.
    for port in ports { _ = try? await ip.run(["link", "delete", "dev", port.string(at: "ifname")]) }
    for namespace in namespaces { try await ip.run(["netns", "delete", namespace.string(at: "name")]) }
    try await ip.run(["link", "delete", "dev", bridge])
  }

  private static func list(_ arguments: [String]) async throws -> [JSONValue] {
    let output = try await ip.run(["-json"] + arguments)
    return output.allSatisfy(\.isWhitespace) ? [] : try JSONValue.parse(Array(output.utf8)).array ?? []
  }
}
