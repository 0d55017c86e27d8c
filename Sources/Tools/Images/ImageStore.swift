import Glibc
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

  /// Imports an OCI or Docker archive, and returns the names of its images.
  @discardableResult
  package func importArchive(at path: String) async throws -> [String] {
    try Self.checkArchive(at: path)
    let output = try await run(["import", Directories.absolute(path)])
    guard !output.isEmpty else {
      throw CommandFailure("\(path) holds no image with a name. Save the image by its name, not by its ID.")
    }
    return output.split(separator: "\n").compactMap(Self.importedName)
  }

  /// containerd 1 prints "unpacking NAME (DIGEST)...done", and containerd 2 "NAME saved".
  private static func importedName(in line: Substring) -> String? {
    let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
    guard words.count >= 2 else { return nil }
    if words[0] == "unpacking" { return words[1] }
    return words[1] == "saved" ? words[0] : nil
  }

  /// Throws unless the file can be read and begins like a tar archive.
  package static func checkArchive(at path: String) throws {
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    defer { if file >= 0 { close(file) } }
    var start = [UInt8](repeating: 0, count: 512)
    guard file >= 0, pread(file, &start, start.count, 0) >= 0 else {
      throw CommandFailure("cannot read \(path): \(String(cString: strerror(errno)))")
    }
    if start.starts(with: [0x1F, 0x8B]) {
      throw CommandFailure("\(path) is compressed. Unpack it with gunzip first.")
    }
    guard start[257...].starts(with: "ustar".utf8) else {
      throw CommandFailure("\(path) is not a tar archive. Make one with `docker save` or `podman save`.")
    }
  }

  @discardableResult
  private func run(_ arguments: [String], input: [UInt8] = []) async throws -> String {
    // CRI sees only this namespace.
    try await Program(ProgramDirectories.path(of: "ctr") ?? "ctr").run(
      ["--address", socket, "--namespace", "k8s.io", "images"] + arguments, input: input,
      timeout: .seconds(3600))
  }
}
