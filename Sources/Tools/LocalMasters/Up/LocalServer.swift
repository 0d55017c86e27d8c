package import ClusterControl
import Host
package import StoreConfiguration
import Supervision
import Timing

/// A server of `tern up`: its process, and the addresses that this process has to listen on.
package struct LocalServer: Sendable {
  package var process: ServerProcess
  let kind: ProcessList.Kind
  package let addresses: [Address]
  /// The numbers of the nodes that it runs.
  package var nodes: ClosedRange<Int>?
  var restartTimer = RestartTimer.local
  /// The least time for which `--restart` leaves it down after a kill.
  package var downtimeAfterKill = Duration.zero
  /// The process of a real node is not what runs in the node, so SIGSTOP to it would pause nothing.
  package var canPause = true
  /// Whether the dashboard caused its latest exit.
  var wasStoppedByDashboard = false
  /// The process that was seen to listen on all of the addresses or, without any, to hold its directory.
  private var listener: Int32?

  package init(_ process: ServerProcess, kind: ProcessList.Kind, addresses: [Address]) {
    self.process = process
    self.kind = kind
    self.addresses = addresses
  }

  package var name: String { process.name }
  var isRunning: Bool { process.process != nil }
  var hasExited: Bool { if case .ended = process.state { true } else { false } }

  var entry: ProcessList.Entry {
    ProcessList.Entry(process, kind: kind, addresses: addresses, canPause: canPause, nodes: nodes)
  }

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

  func checkAddressesAreFree() throws(CommandFailure) {
    try process.checkAreFree(addresses)
  }
}

extension RestartTimer {
  /// The delays of `up --restart`.
  static let local = RestartTimer(Backoff(initial: .milliseconds(500), maximum: .seconds(30)))
}
