internal import Glibc
internal import Host
internal import KubeObject
package import Logging
internal import Programs

/// What a node adapts on its machine, and to it, at each start.
package enum NodePreparation {
  private static let bridgeSettings = "/proc/sys/net/bridge"
  /// Has the name servers behind the stub of systemd-resolved.
  private static let resolvedFile = "/run/systemd/resolve/resolv.conf"

  package static func prepare(_ plan: inout NodePlan, logger: Logger) async {
    if hasOnlyLoopbackServers((try? SmallFile.readText("/etc/resolv.conf")) ?? ""),
      access(resolvedFile, R_OK) == 0
    {
      plan.podResolvConf = resolvedFile
    }
    guard plan.components.contains(.nodeNetwork) else { return }
    do {
      try await filterBridges()
    } catch {
      logger.warning(
        "without the kernel module br_netfilter and its settings, pods reach no Service on their own node: \(error)"
      )
    }
  }

  /// A pod has a loopback interface of its own, so it cannot reach such servers.
  static func hasOnlyLoopbackServers(_ resolvConf: String) -> Bool {
    let servers = resolvConf.split(separator: "\n").map { $0.split(whereSeparator: \.isWhitespace) }
      .filter { $0.count >= 2 && $0[0] == "nameserver" }
    return !servers.isEmpty && servers.allSatisfy { IPAddress($0[1])?.isLoopback == true }
  }

  /// A response from one pod to another crosses only the bridge, and must get the Service's address back there.
  private static func filterBridges() async throws {
    if access(bridgeSettings, F_OK) != 0 { try await Program("modprobe").run(["br_netfilter"]) }
    for family in ["iptables", "ip6tables"] {
      let path = "\(bridgeSettings)/bridge-nf-call-\(family)"
      guard (try? SmallFile.readText(path))?.first != "1" else { continue }
      let file = open(path, O_WRONLY | O_CLOEXEC)
      defer { if file >= 0 { close(file) } }
      guard file >= 0, write(file, "1", 1) == 1 else {
        throw CommandFailure("cannot write to \(path): \(String(cString: strerror(errno)))")
      }
    }
  }
}
