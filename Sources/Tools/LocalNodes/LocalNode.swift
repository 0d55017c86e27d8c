import Glibc
import Host

/// The names and files of one real node of `tern up`.
package struct LocalNode: Sendable {
  /// Where a node reaches the API servers, through a load balancer of its own.
  package static let apiAddress = "127.0.0.1:6443"
  /// Where `kubernetesDirectory` is in the node.
  package static let kubernetesMountPoint = "/etc/kubernetes"

  let host: NodeHost
  package let number: Int

  package var name: String { "node-\(number)" }
  package var directory: String { "\(host.directory)/\(name)" }
  /// Holds its credentials and its static pods.
  package var kubernetesDirectory: String { directory + "/kubernetes" }

  var cniDirectory: String { directory + "/cni" }
  /// Holds the ID that the node's init has outside, for nsenter(1).
  var initFile: String { directory + "/init.pid" }
  var linkName: String { "\(host.name)-\(number)" }
  var cgroup: NodeCgroup { NodeCgroup(name: "\(host.name)-\(name)", recordFile: directory + "/cgroups") }

  /// The path by which this machine reaches the node's containerd, or nil if the node is not running.
  package var runtimeSocket: String? {
    guard DirectoryLock.holder(of: directory) != nil,
      let process = SystemFile.words(initFile).first.flatMap({ Int32($0) })
    else { return nil }
    return "/proc/\(process)/root" + ContainerdConfiguration.socket
  }

  func link() throws(CommandFailure) -> NodeLink {
    guard let plan = try host.savedPlan() else {
      throw CommandFailure("\(host.directory) has no network for nodes. Start them with `tern up`.")
    }
    return NodeLink(name: linkName, bridge: host.name, number: number, plan: plan)
  }

  /// Leaves only the node's disk. The link goes first, so that peers see silence, as after a power loss.
  func removeRemains() throws(CommandFailure) {
    try NodeLink.remove(linkName)
    try cgroup.remove()
    unlink(initFile)
  }
}
