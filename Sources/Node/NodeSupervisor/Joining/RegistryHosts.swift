internal import Glibc
package import Host

/// Where containerd pulls the images of some registries from: one `hosts.toml` for each, which it reads at every pull.
///
/// Invariant: names and URLs have only characters that are safe in a path and in a TOML string.
package struct RegistryHosts: Sendable, Equatable {
  package static let defaultDirectory = "/etc/containerd/certs.d"
  /// Tells our files from those of the machine's owner.
  private static let heading = "# Written by `tern node`, from --registry-mirror and --http-registry.\n"

  /// The URLs to try, in order, before each registry itself.
  private var mirrors: [String: [String]] = [:]
  private var plainRegistries: Set<String> = []

  package var isEmpty: Bool { mirrors.isEmpty && plainRegistries.isEmpty }

  /// Each mirror is `REGISTRY=URL`, and each HTTP registry a host with an optional port.
  package init(mirrors: [String] = [], httpRegistries: [String] = []) throws(CommandFailure) {
    for text in mirrors {
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, Self.isHost(parts[0]), Self.isURL(parts[1]) else {
        throw CommandFailure(
          "a registry mirror must have the form docker.io=https://mirror.example.com, not '\(text)'",
          status: .usage)
      }
      self.mirrors[parts[0], default: []].append(parts[1])
    }
    for text in httpRegistries {
      guard Self.isHost(text) else {
        throw CommandFailure("an HTTP registry must have the form host:5000, not '\(text)'", status: .usage)
      }
      plainRegistries.insert(text)
    }
  }

  private static func isHost(_ text: some StringProtocol) -> Bool {
    text.count <= 255 && text.first.map { !".-:".contains($0) } == true && consists(text, of: ".-:[]")
  }

  private static func isURL(_ text: String) -> Bool {
    guard let scheme = ["http://", "https://"].first(where: text.hasPrefix) else { return false }
    let rest = text.dropFirst(scheme.count)
    return isHost(rest.prefix { $0 != "/" }) && consists(rest, of: ".-:[]/_")
  }

  private static func consists(_ text: some StringProtocol, of marks: String) -> Bool {
    text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) }
  }

  /// The text of each registry's file.
  var files: [String: String] {
    var files: [String: String] = [:]
    for registry in plainRegistries.union(mirrors.keys) {
      // containerd tries the hosts and then the server, and version 1.6 rejects a file without a host.
      let server = plainRegistries.contains(registry) ? ["http://" + registry] : []
      var seen: Set<String> = []
      let hosts = (mirrors[registry] ?? server).filter { seen.insert($0).inserted }
      let lines =
        server.map { "server = \"\($0)\"\n" }
        + hosts.map { "[host.\"\($0)\"]\n  capabilities = [\"pull\", \"resolve\"]\n" }
      files[registry] = Self.heading + lines.joined()
    }
    return files
  }

  /// Returns why a runtime would ignore the files, with the remedy.
  package static func problem(with runtime: InstalledRuntime) -> String? {
    guard runtime.name == "containerd" else {
      return
        "--registry-mirror and --http-registry have no effect on \(runtime.name): put the registries into "
        + "/etc/containers/registries.conf instead"
    }
    guard runtime.registryDirectory == nil || runtime.misreadsRegistryPath else { return nil }
    let plugin = runtime.version.trimmingPrefix("v").hasPrefix("1.") ? "grpc.v1.cri" : "cri.v1.images"
    let cause =
      runtime.misreadsRegistryPath
      ? "takes the several directories of its config_path for one" : "reads no directory of registries"
    return
      "--registry-mirror and --http-registry have no effect, because containerd \(cause): set config_path = "
      + "\"\(runtime.registryDirectory ?? defaultDirectory)\" under [plugins.\"io.containerd.\(plugin)\".registry] "
      + "in /etc/containerd/config.toml, and restart containerd"
  }

  /// Writes the files, and removes those that an earlier start has written for other registries.
  package func write(to directory: String = defaultDirectory) throws {
    let files = files
    for registry in Self.entries(of: directory) where files[registry] == nil {
      Self.remove(registry, from: directory)
    }
    try add(to: directory)
  }

  /// Writes the files, and leaves those of other registries.
  func add(to directory: String, trailer: String = "") throws {
    let files = files
    for (registry, text) in files where Self.isOurs(registry, in: directory) != false {
      try Directories.create("\(directory)/\(registry)")
      try SmallFile.replace(Self.path(of: registry, in: directory), with: Array((text + trailer).utf8))
    }
    if let registry = files.keys.sorted().first(where: { Self.isOurs($0, in: directory) == false }) {
      throw CommandFailure(
        "\(Self.path(of: registry, in: directory)) is not Tern's, so the flags for \(registry) have no effect. "
          + "Remove the file or the flags.")
    }
  }

  /// Removes a registry's file if it is ours.
  static func remove(_ registry: String, from directory: String) {
    guard isOurs(registry, in: directory) == true else { return }
    unlink(path(of: registry, in: directory))
    rmdir("\(directory)/\(registry)")
  }

  static func path(of registry: String, in directory: String) -> String {
    "\(directory)/\(registry)/hosts.toml"
  }

  /// Returns nil if the registry has no file.
  private static func isOurs(_ registry: String, in directory: String) -> Bool? {
    (try? SmallFile.read(path(of: registry, in: directory)))?.starts(with: heading.utf8)
  }

  static func entries(of path: String) -> [String] {
    ((try? Directories.names(in: path)) ?? []).filter { !$0.hasPrefix(".") }
  }
}
