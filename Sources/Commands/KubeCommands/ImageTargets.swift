import ArgumentParser
import ClusterControl
import CommandSupport
import Host
import Images
import LocalNodes
import MachineState
import NodeSupervisor
import StoreConfiguration

/// The options with which `tern image` chooses runtimes.
struct ImageTargets: ParsableArguments {
  @Option(help: ArgumentHelp("Only this node of `tern up`. May be repeated.", valueName: "name"))
  var node: [String] = []

  @Option(
    help: ArgumentHelp(
      "The containerd at this socket instead, such as \(ImageStore.defaultEndpoint).", valueName: "socket"))
  var containerRuntimeEndpoint: String?

  @OptionGroup var cluster: ClusterOptions

  func validate() throws {
    guard containerRuntimeEndpoint == nil || node.isEmpty else {
      throw ValidationError("--node and --container-runtime-endpoint exclude each other")
    }
  }

  /// `body` gets the name of a node of `tern up`, or nil. A node that fails does not hold up the others.
  func forEach(_ body: (ImageStore, String?) async throws -> Void) async throws {
    if let endpoint = try containerRuntimeEndpoint ?? machineEndpoint() {
      return try await body(ImageStore(endpoint: endpoint), nil)
    }
    var hasFailed = false
    for node in try nodes() {
      do {
        guard let socket = node.runtimeSocket else {
          throw CommandFailure("it is not running. Start it with `tern up`, and try again.")
        }
        try await body(ImageStore(endpoint: socket), node.name)
      } catch {
        StandardError.print("\(node.name): \(error)")
        hasFailed = true
      }
    }
    if hasFailed { throw CommandFailure() }
  }

  /// Nil unless this machine has joined a cluster, and nothing points to one of `tern up`.
  private func machineEndpoint() throws -> String? {
    let (selection, layout) = (cluster.selection, MachineLayout())
    guard node.isEmpty, selection.arguments.isEmpty, !selection.hasFile,
      !NodeHost(dataDirectory: selection.dataDirectory(of: try selection.load())).isActive
    else { return nil }
    let machine = try MachineConfiguration.load(layout)
    guard machine != nil || NodeState(directory: layout.nodeDirectory).hasJoined else { return nil }
    guard ServiceUser.current.user == 0 else {
      throw CommandFailure("this machine's images belong to root. Use sudo.", status: .unreadable)
    }
    let endpoint = machine?.runtimeEndpoint ?? InstalledRuntime.defaultEndpoint
    guard !endpoint.hasSuffix("/crio.sock") else {
      throw CommandFailure(
        "this machine runs CRI-O, which shares its images with Podman. Use `sudo podman load`.")
    }
    return endpoint
  }

  private func nodes() throws -> [LocalNode] {
    let configuration = try cluster.selection.load()
    let directory = cluster.selection.dataDirectory(of: configuration)
    try DirectoryLock.checkReadable(directory + "/node-1")
    let host = NodeHost(dataDirectory: directory)
    let nodes = host.nodes.filter { $0.number <= configuration.nodes?.count ?? 0 }
    guard host.isActive, !nodes.isEmpty else {
      throw CommandFailure(
        "no cluster with real nodes is running in \(directory). Pass the same --config or --data-dir as to "
          + "`tern up`, or name a containerd with --container-runtime-endpoint.")
    }
    if let unknown = node.first(where: { !nodes.map(\.name).contains($0) }) {
      throw ValidationError("--node: the cluster has no node named '\(unknown)'")
    }
    return nodes.filter { node.isEmpty || node.contains($0.name) }
  }
}
