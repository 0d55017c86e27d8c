import Glibc
package import Host

/// A member or another server of `tern up` that runs as a child process. It has a session of its own, so Ctrl-C
/// in the terminal reaches only the parent, which then stops its children gracefully.
package struct ServerProcess: Sendable {
  package enum State: Hashable, Sendable {
    case notStarted
    case running(Int32)
    /// Stopped by SIGSTOP.
    case paused(Int32)
    /// The cause is unknown for an adopted process.
    case ended(Termination?)
  }

  package typealias Termination = ChildProcess.Termination

  package let name: String
  package let directory: String
  /// The command line, for a server that is not a member.
  let arguments: [String]?
  package private(set) var state = State.notStarted
  /// The process was running already, and is not a child of this one.
  package private(set) var isAdopted = false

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
    isAdopted = false
  }

  /// Takes over the process that holds the directory, and returns whether there is one.
  package mutating func adopt() -> Bool {
    guard let holder = DirectoryLock.holder(of: directory) else { return false }
    state = .running(holder)
    isAdopted = true
    return true
  }

  /// What another process has done to the server.
  package enum Change: String, Sendable {
    case started, paused, resumed
  }

  /// Notices that another process has started, paused or resumed the server.
  package mutating func observe() -> Change? {
    switch state {
    case .notStarted, .ended:
      // For a moment after a server has taken the lock, the file still names its killed predecessor.
      guard let holder = DirectoryLock.holder(of: directory), !ProcessProbe.hasExited(holder) else {
        return nil
      }
      state = ProcessProbe.isPaused(holder) == true ? .paused(holder) : .running(holder)
      isAdopted = true
      return .started
    case .running(let process):
      guard ProcessProbe.isPaused(process) == true else { return nil }
      state = .paused(process)
      return .paused
    case .paused(let process):
      // A paused process that is killed is no longer stopped either.
      guard ProcessProbe.isPaused(process) == false, !ProcessProbe.hasExited(process),
        DirectoryLock.holder(of: directory) == process
      else { return nil }
      state = .running(process)
      return .resumed
    }
  }

  package mutating func kill() { send(SIGKILL) }

  /// A paused process gets the signal only once it goes on.
  package mutating func terminate() {
    send(SIGTERM)
    send(SIGCONT)
    resume()
  }

  package mutating func pause() {
    guard case .running(let process) = state, Glibc.kill(process, SIGSTOP) == 0 else { return }
    state = .paused(process)
    // Until the signal has arrived, `observe` would take the process for resumed.
    for _ in 0..<100 {
      guard ProcessProbe.isPaused(process) == false else { return }
      usleep(2000)
    }
  }

  /// Pauses several at the same moment.
  package static func pauseAll(_ servers: inout [ServerProcess]) {
    for server in servers { server.send(SIGSTOP) }
    for index in servers.indices { servers[index].pause() }
  }

  package mutating func resume() {
    guard case .paused(let process) = state, Glibc.kill(process, SIGCONT) == 0 else { return }
    state = .running(process)
  }

  /// Returns whether the process has ended since the last call.
  package mutating func reap() -> Bool {
    guard let process else { return false }
    var status: Int32 = 0
    if isAdopted {
      guard DirectoryLock.holder(of: directory) != process else { return false }
      state = .ended(nil)
    } else {
      guard waitpid(process, &status, WNOHANG) == process else { return false }
      state = .ended(Termination(waitStatus: status))
    }
    return true
  }

  /// How the process ended, if it has and that is known.
  package var termination: Termination? {
    if case .ended(let termination) = state { termination } else { nil }
  }

  private func send(_ signal: Int32) {
    // The ID of a process that is not our child may have been reused.
    guard let process, !isAdopted || DirectoryLock.holder(of: directory) == process else { return }
    _ = Glibc.kill(process, signal)
  }
}
