import ArgumentParser
import ClusterControl
import CommandSupport
import Configuration
import Host
import Images
import LocalNodes

struct ImageCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "image", abstract: "Load container images into nodes.", subcommands: [Import.self])

  struct Import: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Load OCI or Docker archives into the nodes of `tern up`, without a registry.",
      discussion: """
        Make an archive with `docker save -o FILE IMAGE` or `podman save`. Images keep the names that they have \
        in it, and stay on a node when it restarts. Kubelets never pull or delete an image whose name begins \
        with localhost/. Other images need a tag other than `latest`, or `imagePullPolicy: IfNotPresent`.

        It needs root, and fails if a node is not running. The other nodes get the images even so.
        """)

    @Argument(help: ArgumentHelp("Uncompressed tar archives.", valueName: "file"), completion: .file())
    var files: [String] = []

    @Flag(help: "Build and load localhost/tern-pause and localhost/tern-demo. This needs a static busybox.")
    var builtIn = false

    @Option(help: ArgumentHelp("Load them into this node only. May be repeated.", valueName: "name"))
    var node: [String] = []

    @Option(
      help: ArgumentHelp(
        "Load them into the containerd at this socket instead, such as \(ImageStore.defaultEndpoint).",
        valueName: "socket"))
    var containerRuntimeEndpoint: String?

    @OptionGroup var cluster: ClusterOptions

    func validate() throws {
      guard builtIn || !files.isEmpty else { throw ValidationError("name an archive, or pass --built-in") }
      guard containerRuntimeEndpoint == nil || node.isEmpty else {
        throw ValidationError("--node and --container-runtime-endpoint exclude each other")
      }
    }

    func run() async throws {
      for file in files { try ImageStore.checkArchive(at: file) }
      if let containerRuntimeEndpoint {
        for name in try await load(into: containerRuntimeEndpoint) {
          StandardOutput.print("imported \(name)")
        }
        return
      }
      var hasFailed = false
      for node in try nodes() {
        do {
          guard let socket = node.runtimeSocket else {
            throw CommandFailure("it is not running. Start it with `tern up`, and import again.")
          }
          for name in try await load(into: socket) { StandardOutput.print("\(node.name): imported \(name)") }
        } catch {
          StandardError.print("\(node.name): \(error)")
          hasFailed = true
        }
      }
      if hasFailed { throw CommandFailure() }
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

    /// Returns the names of the images.
    private func load(into endpoint: String) async throws -> [String] {
      let store = ImageStore(endpoint: endpoint)
      if builtIn { try await store.installBuiltInImages() }
      var names = builtIn ? [BuiltInImages.pause, BuiltInImages.demo] : []
      for file in files { names += try await store.importArchive(at: file) }
      return names
    }
  }
}
