internal import CRI
internal import Glibc
internal import HTTP2
package import Host
internal import KubeObject
internal import NIOCore
internal import NIOPosix
internal import Programs
internal import ProtobufRPC

/// What the machine's container runtime expects of a node. The node adapts to it, and never edits its configuration.
package struct InstalledRuntime: Sendable, Equatable {
  package static let containerdEndpoint = "unix:///run/containerd/containerd.sock"
  package static let crioEndpoint = "unix:///run/crio/crio.sock"

  /// As CRI reports it: `containerd` or `cri-o`.
  package var name: String
  package var version: String
  package var sandboxImage: String?
  /// Where it looks for CNI plugins. Empty if it does not say.
  package var pluginDirectories: [String] = []
  /// Where it looks for CNI networks.
  package var networkDirectory: String?
  /// The first directory in which it looks for the `hosts.toml` of registries.
  package var registryDirectory: String?
  /// Its `config_path` names several directories, which it takes for one that does not exist (containerd#12808).
  var misreadsRegistryPath = false
  /// Whether it gives sandboxes a negative OOM score, for which it needs CAP_SYS_RESOURCE.
  var lowersOOMScores = false

  /// containerd's, unless the machine has only CRI-O.
  package static var defaultEndpoint: String {
    defaultEndpoint(hasSocket: { access(path(of: $0), F_OK) == 0 }, hasProgram: { Program($0).path != nil })
  }

  /// The programs decide while neither runs, as may be the case during a boot.
  static func defaultEndpoint(hasSocket: (String) -> Bool, hasProgram: (String) -> Bool) -> String {
    [containerdEndpoint, crioEndpoint].first(where: hasSocket)
      ?? (hasProgram("crio") && !hasProgram("containerd") ? crioEndpoint : containerdEndpoint)
  }

  static func path(of endpoint: String) -> String { String(endpoint.trimmingPrefix("unix://")) }

  /// `info` is that of a verbose status, whose values are JSON.
  init(name: String, version: String, info: [String: String]) {
    func document(_ key: String) -> JSONValue? { info[key].flatMap { try? JSONValue.parse(Array($0.utf8)) } }
    self.name = name
    self.version = version
    let (config, cni) = (document("config"), document("cniconfig"))
    sandboxImage = config?["sandboxImage"]?.string
    registryDirectory = Self.firstDirectory(of: config?["registry"]?["configPath"]?.string)
    lowersOOMScores = config?["restrictOOMScoreAdj"]?.bool == false
    pluginDirectories = (cni?["PluginDirs"]?.array ?? []).compactMap(\.string).filter { $0.hasPrefix("/") }
    networkDirectory = cni?["PluginConfDir"]?.string.flatMap { $0.hasPrefix("/") ? $0 : nil }
    // CRI-O does not show them. These are its defaults.
    if name == "cri-o" { (pluginDirectories, networkDirectory) = (["/opt/cni/bin"], "/etc/cni/net.d") }
  }

  /// Asks the runtime. A failure names its remedy.
  package init(endpoint: String) async throws(CommandFailure) {
    let client = CRIClient(
      .unixSocket(Self.path(of: endpoint)), on: MultiThreadedEventLoopGroup.singleton.next(),
      timeout: .seconds(20))
    defer { client.close() }
    do throws(GRPCStatus) {
      let version = try await client.version()
      let status = try await client.status(verbose: true)
      self.init(name: version.runtimeName, version: version.runtimeVersion, info: status.info)
    } catch {
      guard error.code == .unimplemented else {
        throw CommandFailure("the container runtime at \(endpoint) does not respond: \(error.message)")
      }
      throw CommandFailure(
        "the container runtime at \(endpoint) does not serve CRI. Docker's containerd.io has it turned off: remove "
          + "\"cri\" from disabled_plugins in /etc/containerd/config.toml, and run `systemctl restart containerd`. "
          + "If it is not listed there, `journalctl -u containerd` says why the plugin has failed")
    }
    // containerd 2 has dropped it from its status. Only the machine's own containerd uses the default file.
    if sandboxImage == nil, Self.path(of: endpoint) == Self.path(of: Self.containerdEndpoint) {
      read(dump: (try? await Program("containerd").run(["config", "dump"])) ?? "")
    }
  }

  /// Takes the output of `containerd config dump`.
  mutating func read(dump: String) {
    sandboxImage = Self.sandboxImage(inDump: dump)
    let paths = Self.value("config_path", of: "registry", inDump: dump)
    registryDirectory = Self.firstDirectory(of: paths)
    // Since 2.1, which has brought this key, pulls go through the transfer service unless it is true.
    let usesTransferService = dump.split(separator: "\n").contains {
      $0.split(separator: " ") == ["use_local_image_pull", "=", "false"]
    }
    misreadsRegistryPath = usesTransferService && paths?.contains(":") == true
  }

  private static func firstDirectory(of paths: String?) -> String? {
    paths?.split(separator: ":").first { $0.hasPrefix("/") }.map(String.init)
  }

  static func sandboxImage(inDump dump: String) -> String? {
    value("sandbox", of: "pinned_images", inDump: dump)
  }

  private static func value(_ key: String, of table: String, inDump dump: String) -> String? {
    let lines = dump.split(separator: "\n").map { $0.split(separator: " ") }
    let entries = lines.drop { $0.first?.hasSuffix(".\(table)]") != true }.dropFirst()
      .prefix { $0.first?.hasPrefix("[") != true }
    return entries.first { $0.count == 3 && $0[0] == key }.map { String($0[2].dropFirst().dropLast()) }
  }
}
