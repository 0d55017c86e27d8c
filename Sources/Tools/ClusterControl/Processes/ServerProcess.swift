import Glibc
package import Host

/// A member, API server or load balancer that runs as a child process. It has a session of its own, so Ctrl-C
/// in the terminal reaches only the parent, which then stops its children gracefully.
package struct ServerProcess: Sendable {
  package enum State: Hashable, Sendable {
    case notStarted
    case running(Int32)
    /// Stopped by SIGSTOP.
    case paused(Int32)
    case ended(Termination)
  }

  package typealias Termination = ChildProcess.Termination

  package let name: String
  package let directory: String
  /// The command line, for a server that is not a member.
  private let arguments: [String]?
  package private(set) var state = State.notStarted

  package init(name: String, directory: String, arguments: [String]? = nil) {
    self.name = name
    self.directory = directory
    self.arguments = arguments
  }

  /// Where its standard output and error go.
  package var logFile: String { directory + "/tern.log" }

  package var process: Int32? {
    switch state {
    case .running(let process), .paused(let process): process
    case .notStarted, .ended: nil
    }
  }

  /// Starts `tern master` for it with the given choice of cluster.
  package mutating func start(_ clusterArguments: [String]) throws(CommandFailure) {
    precondition(process == nil, "the server is running already")
    let process = try ChildProcess.start(
      arguments ?? ["master", "--name", name] + clusterArguments, output: .appended(to: logFile))
    state = .running(process)
  }

  package mutating func kill() { send(SIGKILL) }

  /// A paused process gets the signal only once it goes on.
  package mutating func terminate() {
    send(SIGTERM)
    resume()
  }

  package mutating func pause() {
    guard case .running(let process) = state, Glibc.kill(process, SIGSTOP) == 0 else { return }
    state = .paused(process)
  }

  package mutating func resume() {
    guard case .paused(let process) = state, Glibc.kill(process, SIGCONT) == 0 else { return }
    state = .running(process)
  }

  /// How it ended, if it did since the last call.
  package mutating func reap() -> Termination? {
    guard let process else { return nil }
    var status: Int32 = 0
    guard waitpid(process, &status, WNOHANG) == process else { return nil }
    let termination = Termination(waitStatus: status)
    state = .ended(termination)
    return termination
  }

  private func send(_ signal: Int32) {
    if let process { _ = Glibc.kill(process, signal) }
  }
}
