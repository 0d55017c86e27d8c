import Console
package import EtcdClient
import Glibc
import Host
import StoreMonitor

/// The I/O of `tern top`: it runs a monitor, and owns the terminal.
package enum TopSession {
  /// A rate is the difference between two rounds of the monitor, and the first may go to connecting.
  private static let roundsOfReport = 3
  /// The live view corrects itself when a slow member responds. A report and its exit code are final.
  private static let reportTimeoutSeconds: Int64 = 5
  private static let tick = Duration.milliseconds(50)

  package static var hasTerminal: Bool { Terminal.isAvailable }

  /// Observes the store for a few seconds.
  package static func report(_ access: StoreAccess) async throws -> TopReport {
    let monitor = StoreMonitor(access, timeoutSeconds: reportTimeoutSeconds)
    let polling = Task { await monitor.run() }
    defer { polling.cancel() }
    while monitor.view.series.count < roundsOfReport { try await Task.sleep(for: tick) }
    return TopReport(monitor.view)
  }

  /// Shows the live view until `q`, a signal or the end of the input.
  package static func show(_ access: StoreAccess) async throws {
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP, SIGQUIT])
    let monitor = StoreMonitor(access)
    let polling = Task { await monitor.run() }
    defer { polling.cancel() }
    let terminal = Terminal()
    defer { terminal.restore() }
    var drawn: (time: Int64, width: Int, height: Int) = (-1, 0, 0)
    while Signals.drain(signals).isEmpty, !wantsToQuit(terminal) {
      let (view, size) = (monitor.view, terminal.size)
      if drawn != (view.time, size.width, size.height) {
        drawn = (view.time, size.width, size.height)
        terminal.draw(TopScreen(view: view).lines(width: size.width, height: size.height))
      }
      try await Task.sleep(for: tick)
    }
  }

  /// Does not wait for a key, because the monitor needs the same threads.
  private static func wantsToQuit(_ terminal: Terminal) -> Bool {
    var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
    guard poll(&input, 1, 0) > 0 else { return false }
    guard input.revents == Int16(POLLIN), let bytes = terminal.keys() else { return true }
    return Key.all(in: bytes).contains(.quit)
  }
}
