import ArgumentParser
import CommandSupport
import Host
import Images
import Reporting

struct ImageCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "image", abstract: "Load container images into nodes, list them and remove them.",
    discussion: """
      They act on the nodes of `tern up` or, on a machine that has joined a cluster, on its own containerd. They \
      need root, and fail if a node is not running. The other nodes are served even so.
      """, subcommands: [Import.self, List.self, Remove.self])

  struct Import: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import", abstract: "Load images into nodes, without a registry.",
      discussion: """
        Images keep their names, and stay on a node when it restarts. Kubelets never pull or delete an image whose \
        name begins with localhost/. Other images need a tag other than `latest`, or \
        `imagePullPolicy: IfNotPresent`.
        """)

    @Argument(
      help: ArgumentHelp(
        "Uncompressed OCI or Docker archives, - for the standard input, or names of images of Docker or Podman.",
        valueName: "source"), completion: .file())
    var sources: [String] = []

    @Flag(help: "Build and load localhost/tern-pause and localhost/tern-demo. This needs a static busybox.")
    var builtIn = false

    @OptionGroup var targets: ImageTargets

    func validate() throws {
      guard builtIn || !sources.isEmpty else { throw ValidationError("name an archive, or pass --built-in") }
    }

    func run() async throws {
      var archives: [ImageArchive] = []
      for source in sources { archives.append(try await ImageArchive(source)) }
      try await targets.forEach { store, node in
        if builtIn { try await store.installBuiltInImages() }
        var names = builtIn ? [BuiltInImages.pause, BuiltInImages.demo] : []
        for archive in archives { names += try await store.import(archive) }
        for name in names { ImageCommand.print("imported \(name)", on: node) }
      }
    }
  }

  struct List: AsyncParsableCommand {
    private struct Row: Encodable {
      /// Absent for this machine's own runtime.
      var node: String?
      var name: String
      var digest: String
      var size: String
    }

    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List the images that nodes have.")

    @OptionGroup var targets: ImageTargets

    @Option(
      name: .shortAndLong,
      help: ArgumentHelp("Output format. JSON is one array on standard output.", valueName: "format"))
    var output = OutputFormat.text

    func run() async throws {
      var rows: [Row] = []
      var failure: (any Error)?
      do {
        try await targets.forEach { store, node in
          rows += try await store.list().map {
            Row(node: node, name: $0.name, digest: $0.digest, size: $0.size)
          }
        }
      } catch {
        guard !rows.isEmpty else { throw error }
        failure = error
      }
      let skipped = rows.contains { $0.node != nil } ? 0 : 1
      var table = Table(
        Array([("NODE", .left), ("IMAGE", .left), ("DIGEST", .left), ("SIZE", .right)].dropFirst(skipped)))
      for row in rows {
        table.add(
          Array([row.node ?? "", row.name, String(row.digest.prefix(19)), row.size].dropFirst(skipped)))
      }
      try output.print(rows, text: table.text())
      if let failure { throw failure }
    }
  }

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "remove", abstract: "Remove images from nodes.",
      discussion: "Running containers are not affected. It fails if no node has one of the images.")

    @Argument(help: ArgumentHelp("Names of images, as in a Pod.", valueName: "image"))
    var names: [String]

    @OptionGroup var targets: ImageTargets

    func run() async throws {
      var missing = names
      try await targets.forEach { store, node in
        for name in names {
          guard let removed = try await store.remove(name) else { continue }
          missing.removeAll { $0 == name }
          ImageCommand.print("removed \(removed)", on: node)
        }
      }
      guard missing.isEmpty else {
        throw CommandFailure("no node has \(missing.joined(separator: ", ")). See `tern image list`.")
      }
    }
  }

  private static func print(_ line: String, on node: String?) {
    StandardOutput.print((node.map { $0 + ": " } ?? "") + line)
  }
}
