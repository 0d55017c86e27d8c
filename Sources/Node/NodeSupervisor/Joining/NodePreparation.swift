internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeObject
package import Logging
internal import Primitives
internal import Programs

/// What a node adapts on its machine, and to it, at each start.
package enum NodePreparation {
  private static let bridgeSettings = "/proc/sys/net/bridge"
  private static let resultsDirectory = "/var/lib/cni/results"
  /// Has the name servers behind the stub of systemd-resolved.
  private static let resolvedFile = "/run/systemd/resolve/resolv.conf"

  package static func prepare(_ plan: inout NodePlan, logger: Logger) async {
    let endpoint = InstalledRuntime.defaultEndpoint
    if plan.runtimeEndpoint == nil, !plan.hasKubeletFile, endpoint != InstalledRuntime.containerdEndpoint {
      plan.runtimeEndpoint = endpoint
    }
    if hasOnlyLoopbackServers((try? SmallFile.readText("/etc/resolv.conf")) ?? ""),
      access(resolvedFile, R_OK) == 0
    {
      plan.podResolvConf = resolvedFile
    }
    guard plan.components.contains(.nodeNetwork) else { return }
    removeEmptyResults(in: resultsDirectory)
    if plan.components.contains(.kubelet), case let freed = LeakedAddresses.free(results: resultsDirectory),
      !freed.isEmpty
    {
      logger.info("freed \(freed.count) addresses that pods had before the boot")
    }
    do {
      try await filterBridges()
    } catch {
      logger.warning(
        "without the kernel module br_netfilter and its settings, pods reach no Service on their own node: \(error)"
      )
    }
  }

  /// Makes the network agent write where the runtime reads, and lets the runtime find the CNI plugins.
  package static func adapt(_ plan: inout NodePlan, to runtime: InstalledRuntime, logger: Logger) {
    if runtime.lowersOOMScores, lacksResourceCapability((try? SmallFile.readText("/proc/self/status")) ?? "")
    {
      logger.warning(
        """
        root lacks CAP_SYS_RESOURCE here, without which containerd starts no pod: set restrict_oom_score_adj = true \
        for its CRI plugin in /etc/containerd/config.toml, and restart it
        """)
    }
    guard plan.components.contains(.nodeNetwork) else { return }
    plan.networkDirectory = runtime.networkDirectory
    if !runtime.pluginDirectories.contains(where: { $0.split(separator: "/") == ["opt", "cni", "bin"] }) {
      plan.pluginDirectory = runtime.pluginDirectories.first
    }
    if plan.networkMode != .external, let directory = runtime.networkDirectory,
      let file = CNIPlugins.precedingNetwork(among: RegistryHosts.entries(of: directory))
    {
      logger.warning(
        """
        \(runtime.name) attaches pods to the network of \(directory)/\(file), and not to Tern's. Remove that file, \
        or give --network-mode external if another program provides the pod network
        """)
    }
    for link in CNIPlugins.links(searched: runtime.pluginDirectories) {
      try? Directories.create(runtime.pluginDirectories[0])
      if symlink(link.target, link.path) == 0 {
        logger.info("linked \(link.path), where \(runtime.name) looks, to \(link.target)")
      } else {
        let cause = errnoText(errno)
        logger.warning(
          "\(runtime.name) needs a link from \(link.path) to \(link.target), which failed: \(cause)")
      }
    }
  }

  /// `status` is that of a process in /proc. Only a machine that is itself a container withholds the capability.
  static func lacksResourceCapability(_ status: String) -> Bool {
    let line = status.split(separator: "\n").first { $0.hasPrefix("CapBnd:") }
    let mask = line?.split(whereSeparator: \.isWhitespace).last.flatMap { UInt64($0, radix: 16) }
    return mask.map { $0 & 1 << 24 == 0 } ?? false
  }

  /// A pod has a loopback interface of its own, so it cannot reach such servers.
  static func hasOnlyLoopbackServers(_ resolvConf: String) -> Bool {
    let servers = resolvConf.split(separator: "\n").map { $0.split(whereSeparator: \.isWhitespace) }
      .filter { $0.count >= 2 && $0[0] == "nameserver" }
    return !servers.isEmpty && servers.allSatisfy { IPAddress($0[1])?.isLoopback == true }
  }

  /// The runtime records each sandbox's addresses there without a sync, so a power loss can leave the file empty.
  /// containerd 1.7 then fails to remove the sandbox for ever, although it does without a file that is missing.
  static func removeEmptyResults(in directory: String) {
    for name in RegistryHosts.entries(of: directory) where name.hasPrefix("tern-") {
      if let status = try? FileStatus(directory + "/" + name, followingLink: false), status.size == 0 {
        unlink(directory + "/" + name)
      }
    }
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
        throw CommandFailure("cannot write to \(path): \(errnoText(errno))")
      }
    }
  }
}
