internal import Glibc
internal import NIOCore
internal import Programs

/// What a machine needs to be a node.
package enum NodeRequirements {
  package static let defaultRuntimeEndpoint = "unix:///run/containerd/containerd.sock"

  private static let pluginDirectories = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"]
  private static let plugins = ["bridge", "host-local", "loopback", "portmap"]

  /// Returns what keeps these components from working here, each with its remedy.
  package static func problems(running plan: NodePlan) -> [String] {
    var problems: [String] = []
    let components = Set(plan.components)
    if geteuid() != 0, !components.isSubset(of: [.dns]) { problems.append("a node needs root: use sudo") }
    let endpoint = plan.runtimeEndpoint ?? defaultRuntimeEndpoint
    if components.contains(.kubelet),
      let cause = connectionFailure(String(endpoint.trimmingPrefix("unix://")))
    {
      problems.append(
        "no container runtime listens at \(endpoint) (\(cause)): install and start containerd, or give "
          + "--container-runtime-endpoint")
    }
    guard components.contains(.nodeNetwork) else { return problems }
    if !pluginDirectories.contains(where: { path in plugins.allSatisfy { access("\(path)/\($0)", X_OK) == 0 }
    }) {
      problems.append(
        "the CNI plugins \(plugins.joined(separator: ", ")) are in none of "
          + "\(pluginDirectories.joined(separator: ", ")): install the package containernetworking-plugins")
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
      connect(descriptor, $0, socklen_t($1)) == 0 ? nil : String(cString: strerror(errno))
    }
  }
}
