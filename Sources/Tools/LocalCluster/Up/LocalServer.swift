import ClusterControl
import Configuration
import Glibc
import Host

/// A server of `tern up`: its process, and the addresses that this process has to listen on.
struct LocalServer: Sendable {
  var process: ServerProcess
  let addresses: [Address]
  var backoff = RestartBackoff()
  /// The least time for which `--restart` leaves it down after a kill.
  var downtimeAfterKill = Duration.zero
  /// The process of a real node is not what runs in the node, so SIGSTOP to it would pause nothing.
  var canPause = true
  /// The process that was seen to listen on all of the addresses or, without any, to hold its directory.
  private var listener: Int32?

  init(_ process: ServerProcess, addresses: [Address]) {
    self.process = process
    self.addresses = addresses
  }

  var name: String { process.name }
  var isRunning: Bool { process.process != nil }
  var hasExited: Bool { if case .ended = process.state { true } else { false } }

  /// Until this holds, a response from one of the addresses may come from another cluster.
  var isListening: Bool { isRunning && listener == process.process }

  mutating func checkListening() {
    guard let id = process.process, listener != id else { return }
    if addresses.isEmpty {
      if DirectoryLock.holder(of: process.directory) == id { listener = id }
    } else if ListeningPorts.of(process: id)?.isSuperset(of: addresses.map(\.port)) ?? true {
      listener = id
    }
  }

  /// Throws if another process listens on one of the addresses. A member must not start then: with an empty
  /// data directory it could join the other process's cluster.
  func checkAddressesAreFree() throws(CommandFailure) {
    for address in addresses {
      var isInUse: Bool { ListeningPorts.isInUse(host: address.host, port: address.port) }
      // A server that has just exited releases its directory before its sockets.
      for _ in 0..<10 where isInUse { usleep(50_000) }
      guard isInUse else { continue }
      throw CommandFailure(
        "\(name) cannot listen on \(address): the address is already in use. If another cluster runs there, "
          + "stop it with `tern down` and its --data-dir; otherwise choose other ports in cluster.conf.")
    }
  }
}
