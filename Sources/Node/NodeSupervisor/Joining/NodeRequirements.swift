internal import Glibc
internal import NIOCore
internal import Primitives
internal import Programs

/// What a machine needs to be a node.
package enum NodeRequirements {
  package static var defaultRuntimeEndpoint: String { InstalledRuntime.defaultEndpoint }

  /// Returns what keeps these components from working here, each with its remedy, and the runtime if it responds.
  package static func examine(for plan: NodePlan) async -> (problems: [String], runtime: InstalledRuntime?) {
    let endpoint = plan.runtimeEndpoint ?? defaultRuntimeEndpoint
    guard plan.components.contains(.kubelet), connectionFailure(InstalledRuntime.path(of: endpoint)) == nil
    else { return (problems(running: plan), nil) }
    do {
      let runtime = try await InstalledRuntime(endpoint: endpoint)
      return (problems(running: plan, on: runtime), runtime)
    } catch {
      return (problems(running: plan) + ["\(error)"], nil)
    }
  }

  /// The problems that show without a call to the runtime.
  package static func problems(running plan: NodePlan, on runtime: InstalledRuntime? = nil) -> [String] {
    var problems: [String] = []
    let components = Set(plan.components)
    if geteuid() != 0, !components.isSubset(of: [.dns]) { problems.append("a node needs root: use sudo") }
    let endpoint = plan.runtimeEndpoint ?? defaultRuntimeEndpoint
    if components.contains(.kubelet), let cause = connectionFailure(InstalledRuntime.path(of: endpoint)) {
      problems.append(
        "no container runtime listens at \(endpoint) (\(cause)): install and start containerd, or give "
          + "--container-runtime-endpoint")
    }
    guard components.contains(.nodeNetwork) else { return problems }
    let missing = CNIPlugins.missing(searched: runtime?.pluginDirectories ?? [])
    if !missing.isEmpty {
      problems.append(
        "the CNI plugins \(missing.joined(separator: ", ")) are in none of "
          + "\(CNIPlugins.directories.joined(separator: ", ")): install the package containernetworking-plugins"
      )
    }
    for (program, package) in [("ip", "iproute2"), ("nft", "nftables")] where Program(program).path == nil {
      problems.append("\(program) is missing: install the package \(package)")
    }
    return problems
  }

  private static func connectionFailure(_ path: String) -> String? {
    guard let address = try? SocketAddress(unixDomainSocketPath: path) else { return "the path is too long" }
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { close(descriptor) }
    return address.withSockAddr {
      connect(descriptor, $0, socklen_t($1)) == 0 ? nil : errnoText(errno)
    }
  }
}
