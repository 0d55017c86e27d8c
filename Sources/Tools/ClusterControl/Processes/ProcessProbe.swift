import Glibc
import Host

/// Looks at the processes of servers without disturbing them, so that it can be polled.
package enum ProcessProbe {
  /// The process that holds the directory.
  ///
  /// `DirectoryLock.holder` takes a free lock for a moment, and a server that starts just then exits because its
  /// directory is in use. So the lock is tried only if the file names a living process.
  package static func holder(of directory: String) -> Int32? {
    guard let text = try? SmallFile.readText(directory + "/tern.pid", limit: 32),
      let process = Int32(text.prefix { $0 != "\n" }), process > 0,
      kill(process, 0) == 0 || errno == EPERM, state(of: process) != UInt8(ascii: "Z")
    else { return nil }
    return DirectoryLock.holder(of: directory) == process ? process : nil
  }

  /// Whether a signal has stopped the process, or nil if /proc does not tell.
  static func isPaused(_ process: Int32) -> Bool? {
    state(of: process).map { $0 == UInt8(ascii: "T") }
  }

  /// proc_pid_stat(5): the state follows the command's name, which is in parentheses and may contain any.
  private static func state(of process: Int32) -> UInt8? {
    guard let status = try? SmallFile.read("/proc/\(process)/stat"),
      let end = status.lastIndex(of: UInt8(ascii: ")"))
    else { return nil }
    return status[end...].dropFirst(2).first
  }
}
