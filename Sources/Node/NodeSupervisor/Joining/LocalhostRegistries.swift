internal import Glibc
internal import Host
package import KubeObject
internal import Primitives
internal import Synchronization

/// Lets a node with a loopback interface of its own pull `localhost:PORT/NAME` from the machine that it runs on.
///
/// Tools such as Tilt, Skaffold and ko choose the port, and containerd has no pattern for the names of registries. So
/// the machine is made a mirror of each such registry just before a pull from it. A registry that listens on the node's own
/// loopback interface, or that already has a `hosts.toml`, is left alone.
///
/// Invariant: at most `capacity` of these files exist, since pods choose the ports.
package final class LocalhostRegistries: Sendable {
  static let capacity = 64
  /// Ends each of these files, so that a restarted kubelet can tell them from those of configured registries.
  private static let trailer = "# Written for a pull, from --localhost-registry-address.\n"

  private let machine: String
  private let directory: String
  private let isServedByNode: @Sendable (_ port: Int) -> Bool
  /// The registries that have such a file, the one with the oldest pull first.
  private let written = Mutex<[String]>([])

  package convenience init(machine: IPAddress) {
    self.init(machine: machine, directory: RegistryHosts.defaultDirectory) { port in
      ["127.0.0.1", "::1"].contains { ListeningPorts.isInUse(host: $0, port: port) }
    }
  }

  init(machine: IPAddress, directory: String, isServedByNode: @escaping @Sendable (Int) -> Bool) {
    self.isServedByNode = isServedByNode
    self.machine = HostText.bracketed(machine.text)
    self.directory = directory
    // An earlier process may have had another address. The next pull from a registry writes its file again.
    for registry in RegistryHosts.entries(of: directory) {
      let text = try? SmallFile.read(RegistryHosts.path(of: registry, in: directory))
      guard text?.suffix(Self.trailer.utf8.count).elementsEqual(Self.trailer.utf8) == true else { continue }
      RegistryHosts.remove(registry, from: directory)
    }
  }

  /// Returns a warning if the runtime is known not to look first in the directory of these files.
  package static func problem(with runtime: InstalledRuntime) -> String? {
    let expected = RegistryHosts.defaultDirectory
    guard runtime.name == "containerd" else {
      return "--localhost-registry-address has no effect on \(runtime.name). Remove the flag."
    }
    // The status of containerd 2 does not name the directory, so there nil may only mean that it is unknown.
    let isKnown = runtime.registryDirectory != nil || runtime.version.trimmingPrefix("v").hasPrefix("1.")
    guard isKnown, ![expected, expected + "/"].contains(runtime.registryDirectory) else { return nil }
    return "--localhost-registry-address writes to \(expected), but the first directory in containerd's "
      + "config_path is \(runtime.registryDirectory ?? "not set"). Change that setting, or remove the flag."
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
        try hosts.add(to: directory, trailer: Self.trailer)
      } else if !isOurs {
        return
      }
      written.removeAll { $0 == registry }
      written.append(registry)
      if written.count > Self.capacity { RegistryHosts.remove(written.removeFirst(), from: directory) }
    }
  }
}
