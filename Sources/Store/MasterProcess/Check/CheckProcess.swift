import Glibc
import Host
import Primitives
import Synchronization

/// Runs `tern check data` in a child process, because corrupt data can crash the reader. The child exits with
/// this process and inherits none of its open files.
final class CheckProcess: Sendable {
  struct Outcome {
    var termination: ChildProcess.Termination
    /// All that it printed, in one line.
    var output: String
  }

  private struct State {
    var process: pid_t?
    var isCancelled = false
  }

  private let state = Mutex(State())

  /// Kills the check if it is running, and keeps it from starting otherwise.
  func cancel() {
    state.withLock { state in
      state.isCancelled = true
      if let process = state.process { kill(process, SIGKILL) }
    }
  }

  /// Returns when it has ended. Calls must not overlap.
  func run(_ arguments: [String]) throws(CommandFailure) -> Outcome {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw CommandFailure("cannot create a pipe: out of file descriptors") }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    let (input, output) = (ends[0], ends[1])
    defer { close(input) }
    let started = Result { () throws(CommandFailure) in try start(arguments, output: output) }
    // Otherwise the pipe would never reach its end.
    close(output)
    try started.get()
    var printed: [UInt8] = []
    var bytes = [UInt8](repeating: 0, count: 4096)
    while true {
      let count = read(input, &bytes, bytes.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { break }
      if printed.count < 1 << 14 { printed += bytes[..<count] }
    }
    let text = String(decoding: printed, as: UTF8.self).split(separator: "\n").joined(separator: " ")
    return Outcome(termination: try reap(), output: text)
  }

  private func reap() throws(CommandFailure) -> ChildProcess.Termination {
    var waitStatus: Int32 = 0
    let code = state.withLock { state in
      guard let process = state.process else { return ECHILD }
      state.process = nil
      while waitpid(process, &waitStatus, 0) < 0 {
        // Who started this process may have had it ignore its children's ends.
        guard errno == EINTR else { return errno }
      }
      return 0
    }
    guard code == 0 else {
      throw CommandFailure(
        "cannot get the exit status of the integrity check: \(errnoText(code))")
    }
    return ChildProcess.Termination(waitStatus: waitStatus)
  }

  private func start(_ arguments: [String], output: Int32) throws(CommandFailure) {
    try state.withLock { state throws(CommandFailure) in
      guard !state.isCancelled else {
        throw CommandFailure("the integrity check was cancelled before it started")
      }
      // While SIGCHLD is ignored, the child's exit status is discarded.
      signal(SIGCHLD, SIG_DFL)
      state.process = try ChildProcess.start(
        ["check", "data", "--for-process", "\(getpid())"] + arguments, output: .descriptor(output),
        // Without a backtrace it exits at once if it crashes.
        environment: ["SWIFT_BACKTRACE=enable=no"])
    }
  }
}
