import Glibc
package import Host

/// Resumes frozen processes however this one ends, even by SIGKILL. A member that stayed frozen would let the next
/// failure cost the quorum.
///
/// It is a shell that waits for the end of a pipe. It has a session of its own, so the terminal's signals miss it.
package final class FreezeGuard {
  private var shell: (process: Int32, pipe: Int32)?

  /// Create it before the processes are frozen.
  package init(for processes: [Int32]) throws(CommandFailure) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw CommandFailure("cannot create a pipe: out of file descriptors") }
    defer { close(ends[0]) }
    _ = fcntl(ends[1], F_SETFD, FD_CLOEXEC)
    // The only descriptor that a child can be given is its output, so the shell reads from that.
    let script = "read -r line <&1; kill -CONT \(processes.map(String.init).joined(separator: " "))"
    do {
      shell = (
        try ChildProcess.start(["-c", script], output: .descriptor(ends[0]), program: "/bin/sh"), ends[1]
      )
    } catch {
      close(ends[1])
      throw error
    }
  }

  deinit { end() }

  /// The processes have been resumed when this returns.
  package func end() {
    guard let shell = exchange(&shell, with: nil) else { return }
    close(shell.pipe)
    while waitpid(shell.process, nil, 0) < 0, errno == EINTR {}
  }
}
