package import Host
package import StoreConfiguration
package import Supervision
import Timing

/// A server of `up`: its process, and the addresses that this process has to listen on.
package struct LocalServer: Sendable {
  /// What the supervisor has yet to do for an action. Times are uptimes.
  enum Plan: Equatable {
    /// It is started as soon as it has stopped, and killed if that takes too long.
    case restart(killAt: Duration)
    /// It is resumed or started then.
    case restore(at: Duration)
  }

  package var process: ServerProcess
  package let kind: ProcessList.Kind
  package let addresses: [Address]
  /// The numbers of the nodes that it runs.
  package var nodes: ClosedRange<Int>?
  /// The least time for which `--restart` leaves it down after a kill.
  package var downtimeAfterKill = Duration.zero
  /// The process of a real node is not what runs in the node, so SIGSTOP to it would pause nothing.
  package var canPause = true
  /// Whether the dashboard caused its latest exit.
  package internal(set) var wasStoppedByDashboard = false
  /// Why it is down, if that is a failure.
  package internal(set) var problem: String?
  var plan: Plan?
  var restartTimer = RestartTimer.local
  /// The process that was seen to listen on all of the addresses or, without any, to hold its directory.
  private var listener: Int32?

  package init(_ process: ServerProcess, kind: ProcessList.Kind, addresses: [Address]) {
    self.process = process
    self.kind = kind
    self.addresses = addresses
  }

  package init(_ entry: ProcessList.Entry) {
    self.init(entry.process, kind: entry.kind, addresses: entry.addresses)
    (canPause, nodes) = (entry.canPause, entry.nodes)
  }

  package var name: String { process.name }
  package var isRunning: Bool { process.process != nil }
  package var hasExited: Bool { if case .ended = process.state { true } else { false } }
  /// Whether this process has started it, and so must reap it.
  package var isChild: Bool { isRunning && !process.isAdopted }

  package var entry: ProcessList.Entry {
    ProcessList.Entry(process, kind: kind, addresses: addresses, canPause: canPause, nodes: nodes)
  }

  package var state: ServerState {
    if case .restart = plan { return .restarting }
    return switch process.state {
    case .running: .running
    case .paused: .paused
    case .notStarted, .ended: .stopped
    }
  }

  package var residentBytes: UInt64? { process.process.flatMap(ProcessProbe.residentBytes) }

  /// Until this holds, a response from one of the addresses may come from another cluster.
  package var isListening: Bool { isRunning && listener == process.process }

  mutating func checkListening() {
    guard let id = process.process, listener != id else { return }
    if addresses.isEmpty {
      if DirectoryLock.holder(of: process.directory) == id { listener = id }
    } else if ListeningPorts.of(process: id)?.isSuperset(of: addresses.map(\.port)) ?? true {
      listener = id
    }
  }

  package func checkAddressesAreFree() throws(CommandFailure) {
    try process.checkAreFree(addresses)
  }
}

/// What a key of the live view or a button of the dashboard does to a server.
package enum ProcessAction: String, Encodable, Sendable {
  case kill, pause, resume
  /// This also starts a process that is stopped.
  case restart
}

package enum ServerState: String, Encodable, Sendable {
  case running, paused, restarting, stopped

  package func actions(canPause: Bool) -> [ProcessAction] {
    switch self {
    case .running: canPause ? [.kill, .pause, .restart] : [.kill, .restart]
    case .paused: [.kill, .resume, .restart]
    case .restarting: [.kill]
    case .stopped: [.restart]
    }
  }
}

extension RestartTimer {
  /// The delays of `up --restart`.
  package static let local = RestartTimer(Backoff(initial: .milliseconds(500), maximum: .seconds(30)))
}
