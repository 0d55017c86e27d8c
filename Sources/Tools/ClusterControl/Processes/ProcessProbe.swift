import Glibc
import Host

/// Looks at the processes of servers without disturbing them, so that it can be polled.
enum ProcessProbe {
  /// Whether the process is gone or a zombie. Its threads may hold its locks a little longer.
  static func hasExited(_ process: Int32) -> Bool {
    (kill(process, 0) != 0 && errno == ESRCH) || state(of: process) == UInt8(ascii: "Z")
  }

  /// Whether a signal has stopped the process, or nil if /proc does not tell.
  static func isPaused(_ process: Int32) -> Bool? {
    state(of: process).map { $0 == UInt8(ascii: "T") }
  }

  /// proc_pid_statm(5): the second number counts the resident pages.
  static func residentBytes(_ process: Int32) -> UInt64? {
    let pages = (try? SmallFile.readText("/proc/\(process)/statm"))?.split(separator: " ").dropFirst().first
    return pages.flatMap { UInt64($0) }.map { $0 * UInt64(sysconf(Int32(_SC_PAGESIZE))) }
  }

  /// proc_pid_stat(5): the state follows the command's name, which is in parentheses and may contain any.
  private static func state(of process: Int32) -> UInt8? {
    guard let status = try? SmallFile.read("/proc/\(process)/stat"),
      let end = status.lastIndex(of: UInt8(ascii: ")"))
    else { return nil }
    return status[end...].dropFirst(2).first
  }
}
