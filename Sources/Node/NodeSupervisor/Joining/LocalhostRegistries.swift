internal import Glibc
internal import Host
package import KubeObject
internal import Synchronization

/// Lets a node with a loopback interface of its own pull `localhost:PORT/NAME` from the machine that it runs on.
///
/// Tools such as Tilt, Skaffold and ko choose the port, and containerd has no pattern for the names of registries. So
/// the machine is made a mirror of each such registry just before a pull from it. A registry that listens on the node's own
/// loopback interface, or that already has a `hosts.toml`, is left alone.
///
/// Invariant: at most `capacity` files of this process exist, since pods choose the ports.
package final class LocalhostRegistries: Sendable {
  static let capacity = 64

  private let machine: String
  private let directory: String
  private let isServedByNode: @Sendable (_ port: Int) -> Bool
  /// The registries whose files this process has written, the one with the oldest pull first.
  private let written = Mutex<[String]>([])

  package convenience init(machine: IPAddress) {
    self.init(machine: machine, directory: RegistryHosts.defaultDirectory) {
      ListeningPorts.isInUse(host: "127.0.0.1", port: $0)
    }
  }

  init(machine: IPAddress, directory: String, isServedByNode: @escaping @Sendable (Int) -> Bool) {
    self.isServedByNode = isServedByNode
    self.machine = machine.text.contains(":") ? "[\(machine.text)]" : machine.text
    self.directory = directory
  }

  /// Does nothing for the images of other registries.
  package func prepare(toPull image: String) throws {
    let registry = String(image.prefix { $0 != "/" })
    let parts = registry.split(separator: ":", omittingEmptySubsequences: false)
    // Without a slash, `localhost:5000` is an image of Docker Hub with a tag.
    guard registry != image, parts.count == 2, ["localhost", "127.0.0.1"].contains(parts[0]),
      let port = UInt16(parts[1]), String(port) == parts[1]
    else { return }
    let hosts = try RegistryHosts(mirrors: ["\(registry)=http://\(machine):\(port)"])
    try written.withLock { written in
      let isOurs = written.contains(registry)
      guard !isServedByNode(Int(port)) else {
        if isOurs { RegistryHosts.remove(registry, from: directory) }
        return written.removeAll { $0 == registry }
      }
      if access(RegistryHosts.path(of: registry, in: directory), F_OK) != 0 {
        try hosts.add(to: directory)
      } else if !isOurs {
        return
      }
      written.removeAll { $0 == registry }
      written.append(registry)
      if written.count > Self.capacity { RegistryHosts.remove(written.removeFirst(), from: directory) }
    }
  }
}
