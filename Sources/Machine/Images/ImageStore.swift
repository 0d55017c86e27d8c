import Host
import Programs

/// The images of one containerd. CRI has no call that imports an archive, so this runs `ctr`.
package struct ImageStore: Sendable {
  package static let defaultEndpoint = "unix:///run/containerd/containerd.sock"

  private let socket: String

  /// `endpoint` is the path of containerd's socket, with or without `unix://`.
  package init(endpoint: String) {
    socket = endpoint.hasPrefix("unix://") ? String(endpoint.dropFirst("unix://".count)) : endpoint
  }

  /// Builds and imports the built-in images, unless containerd has them already.
  package func installBuiltInImages() async throws {
    let images = BuiltInImages(try await Busybox.load(from: ProgramDirectories.all))
    let rows = try await run(["list"]).split(separator: "\n").map {
      $0.split(separator: " ").map(String.init)
    }
    let isCurrent = images.digests.allSatisfy { name, digest in
      rows.contains { $0.first == name && $0.contains(digest) }
    }
    if !isCurrent { try await run(["import", "-"], input: images.archive) }
  }

  /// Gives the built-in sandbox image the name that containerd is configured with, unless an image has that name.
  /// A name with a digest stands for other bytes, and one without a registry is not stored as it is written.
  package func provideSandboxImage(named name: String) async throws {
    let parts = name.split(separator: "/")
    guard parts.count > 1, parts[0] == "localhost" || parts[0].contains(where: ".:".contains),
      parts[parts.count - 1].contains(":"), !name.contains("@"),
      try await !run(["list", "--quiet"]).split(separator: "\n").contains(name[...])
    else { return }
    try await run(["tag", BuiltInImages.pause, name])
  }

  /// Returns the names of the archive's images.
  package func `import`(_ archive: ImageArchive) async throws -> [String] {
    // By default containerd 2 cuts the names short, and accepts an image that has nothing for this machine.
    let isVersion1 = try await Self.ctr.run(["--version"]).split(separator: " ").contains {
      $0.trimmingPrefix("v").hasPrefix("1.")
    }
    let output = try await run(["import"] + (isVersion1 ? [] : ["--local"]) + [archive.path])
    // Each line is "unpacking NAME (DIGEST)...done".
    let names = output.split(separator: "\n").compactMap { line -> String? in
      let words = line.split(separator: " ")
      return words.first == "unpacking" ? words.dropFirst().first.map(String.init) : nil
    }
    guard !names.isEmpty else {
      throw CommandFailure(
        "\(archive.name) holds no image with a name. Save the image by its name, not by its ID.")
    }
    return try await addDigestNames(to: names, among: listAll())
  }

  /// Lets pods find these imported images by their digests too. Returns the names under which `list` shows them.
  @discardableResult
  func addDigestNames(to names: [String], among images: [StoredImage]) async throws -> [String] {
    var shown: [String] = []
    for name in names {
      let image = images.first { $0.name == name }
      let wanted = image?.importNames ?? []
      let missing = wanted.filter { name in !images.contains { $0.name == name && $0.digest == image?.digest }
      }
      if !missing.isEmpty { try await run(["tag", "--force", name] + missing) }
      shown.append(wanted.first ?? name)
    }
    return shown
  }

  package func list() async throws -> [StoredImage] { StoredImage.shown(of: try await listAll()) }

  /// Unlike `list`, it includes every alias.
  func listAll() async throws -> [StoredImage] { StoredImage.all(in: try await run(["list"])) }

  /// Returns the image's whole name, or nil if containerd does not have it.
  package func remove(_ name: String) async throws -> String? {
    let names = try StoredImage.removal(of: name, from: try await listAll())
    if !names.isEmpty { try await run(["remove", "--sync"] + names) }
    return names.first
  }

  private static var ctr: Program { Program(ProgramDirectories.path(of: "ctr") ?? "ctr") }

  @discardableResult
  private func run(_ arguments: [String], input: [UInt8] = []) async throws -> String {
    // CRI sees only this namespace.
    try await Self.ctr.run(
      ["--address", socket, "--namespace", "k8s.io", "images"] + arguments, input: input,
      timeout: .seconds(3600))
  }
}
