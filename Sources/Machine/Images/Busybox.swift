import Host
import Programs

/// The statically linked busybox of this machine, from which the built-in images are made.
package struct Busybox: Sendable {
  var executable: [UInt8]
  var applets: [String]

  /// The first static one in these directories. Debian's package `busybox` has a dynamic one.
  package static func path(in directories: [String]) -> String? {
    directories.lazy.map { $0 + "/busybox" }.first { (try? SmallFile.read($0)).map(isStatic) ?? false }
  }

  static func load(from directories: [String]) async throws -> Busybox {
    guard let path = path(in: directories) else {
      throw CommandFailure("found no statically linked busybox. Install the package busybox-static.")
    }
    let applets = try await Program(path).run(["--list"]).split(separator: "\n").map(String.init)
    return Busybox(executable: try SmallFile.read(path), applets: applets)
  }

  /// Whether this is a 64-bit little-endian ELF file that names no interpreter (elf(5), PT_INTERP).
  static func isStatic(_ file: [UInt8]) -> Bool {
    func number(at offset: Int, size: Int) -> Int? {
      guard offset <= file.count - size else { return nil }
      return Int(exactly: file[offset..<offset + size].reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
    }
    guard file.starts(with: [0x7F, 0x45, 0x4C, 0x46, 2, 1]), let table = number(at: 32, size: 8),
      table < file.count, let size = number(at: 54, size: 2), let count = number(at: 56, size: 2), count > 0
    else { return false }
    return (0..<count).allSatisfy { (number(at: table + $0 * size, size: 4) ?? 3) != 3 }
  }
}
