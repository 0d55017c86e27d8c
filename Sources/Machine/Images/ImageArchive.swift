import Glibc
import Host
import KubeObject
import Primitives
import Programs

/// An archive that can be read once for each node. What comes from a pipe or a container engine is kept in a file
/// without a name, which is gone with this process.
package final class ImageArchive: Sendable {
  private static let engines = ["docker", "podman"]

  /// What the user has called it.
  let name: String
  let path: String
  private let descriptor: Int32?

  /// `source` is a file, a pipe, `-` for the standard input, or else the name of an image of Docker or Podman.
  package init(_ source: String) async throws {
    name = source == "-" ? "the standard input" : source
    if source == "-" {
      guard isatty(STDIN_FILENO) == 0 else {
        throw CommandFailure("the standard input is a terminal. Pipe `docker save IMAGE` into it.")
      }
      descriptor = try await Self.keep { try Self.copy(STDIN_FILENO, to: $0) }
    } else if access(source, F_OK) != 0, errno == ENOENT, Self.mayNameImage(source) {
      descriptor = try await Self.keep { try await Self.save(source, to: $0) }
    } else if FileStatus.kind(of: source) == .pipe {
      let pipe = open(source, O_RDONLY | O_CLOEXEC)
      guard pipe >= 0 else { throw Self.failure("read \(source)") }
      defer { close(pipe) }
      descriptor = try await Self.keep { try Self.copy(pipe, to: $0) }
    } else {
      descriptor = nil
    }
    path = descriptor.map { "/proc/\(getpid())/fd/\($0)" } ?? Directories.absolute(source)
    try check()
  }

  deinit { if let descriptor { close(descriptor) } }

  /// Nil if they cannot be read. tar seeks past the layers, so their size does not matter.
  func imageNames() async -> [String]? {
    for member in ["index.json", "manifest.json", "./index.json", "./manifest.json"] {
      guard let text = try? await Program("tar").run(["-xOf", path, member]),
        let index = try? JSONValue.parse(Array(text.utf8))
      else { continue }
      let docker = (index.array ?? []).flatMap { $0["RepoTags"]?.array ?? [] }
      let oci = (index["manifests"]?.array ?? []).compactMap {
        $0.at("annotations", "io.containerd.image.name")
          ?? $0.at("annotations", "org.opencontainers.image.ref.name")
      }
      let names = (docker + oci).compactMap(\.string)
      if !names.isEmpty { return names }
    }
    return nil
  }

  private static func mayNameImage(_ text: String) -> Bool {
    text.first.map { $0.isLetter || $0.isNumber } == true && !text.hasSuffix(".tar")
  }

  private static func save(_ image: String, to file: String) async throws {
    var causes = ["cannot read \(image): No such file or directory"]
    for engine in engines where Program(engine).path != nil {
      do {
        try await Program(engine).run(["save", "-o", file, image], timeout: .seconds(3600))
        return
      } catch {
        causes.append("\(error)".replacing(" -o " + file, with: ""))
      }
    }
    let advice =
      causes.count == 1
      ? "For the name of an image, install Docker or Podman."
      : "Root does not see the images of a rootless engine. For those: podman save IMAGE | sudo tern image import -"
    throw CommandFailure((causes + [advice]).joined(separator: "\n"))
  }

  /// Returns a descriptor of the file that `fill` creates.
  private static func keep(_ fill: (String) async throws -> Void) async throws -> Int32 {
    let parent = Directories.temporary
    var template = Array((parent + "/tern-image-XXXXXX").utf8CString)
    guard
      let directory = template.withUnsafeMutableBufferPointer({
        mkdtemp($0.baseAddress!).map { String(cString: $0) }
      })
    else { throw failure("create a directory in \(parent)") }
    let file = directory + "/image.tar"
    defer {
      unlink(file)
      rmdir(directory)
    }
    try await fill(file)
    let descriptor = open(file, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure("read \(file)") }
    return descriptor
  }

  private static func copy(_ input: Int32, to path: String) throws {
    let output = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard output >= 0 else { throw failure("create \(path)") }
    defer { close(output) }
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while case let count = read(input, &buffer, buffer.count), count != 0 {
      guard count > 0 else { throw failure("read the archive") }
      var rest = buffer[..<count]
      while !rest.isEmpty {
        let written = rest.withUnsafeBytes { write(output, $0.baseAddress, $0.count) }
        guard written > 0 else { throw failure("write \(path), whose directory TMPDIR chooses") }
        rest = rest.dropFirst(written)
      }
    }
  }

  /// Throws unless it can be read and begins like a tar archive.
  private func check() throws {
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    defer { if file >= 0 { close(file) } }
    var start = [UInt8](repeating: 0, count: 512)
    guard file >= 0, pread(file, &start, start.count, 0) >= 0 else { throw Self.failure("read \(name)") }
    if start.starts(with: [0x1F, 0x8B]) {
      throw CommandFailure("\(name) is compressed. Unpack it with gunzip first.")
    }
    guard start[257...].starts(with: "ustar".utf8) else {
      throw CommandFailure("\(name) is not a tar archive. Make one with `docker save` or `podman save`.")
    }
  }

  private static func failure(_ action: @autoclosure () -> String) -> CommandFailure {
    let cause = errnoText(errno)
    return CommandFailure("cannot \(action()): \(cause)")
  }
}
