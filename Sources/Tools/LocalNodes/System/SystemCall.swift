import Glibc
import Host
import Primitives

/// Throws, with the cause from `errno`, if a system call has returned a negative number.
@discardableResult
func check(_ result: Int32, _ action: @autoclosure () -> String) throws(CommandFailure) -> Int32 {
  guard result < 0 else { return result }
  let cause = errnoText(errno)
  throw CommandFailure("cannot \(action()): \(cause)")
}

/// Files of /proc, /sys and a node's directory.
enum SystemFile {
  /// Empty if the file cannot be read.
  static func text(_ path: String) -> String { (try? SmallFile.readText(path)) ?? "" }

  static func words(_ path: String) -> [String] {
    text(path).split(whereSeparator: \.isWhitespace).map(String.init)
  }

  /// Writes in place, as the kernel's files require.
  static func write(_ text: String, to path: String) throws(CommandFailure) {
    let file = try check(open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644), "open \(path)")
    defer { close(file) }
    try check(Int32(clamping: Glibc.write(file, text, text.utf8.count)), "write to \(path)")
  }

  /// The sorted names in a directory, or none if it cannot be read.
  static func names(in directory: String, onlyDirectories: Bool = false) -> [String] {
    let entries = (try? Directories.entries(in: directory)) ?? []
    return entries.filter { $0.isDirectory || !onlyDirectories }.map(\.name).sorted()
  }
}
