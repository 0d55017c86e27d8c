import Console
import Glibc
import Host
import Synchronization

/// A signal's request to end a failover test early. The cluster is restored, and the finished rounds are reported.
package final class Interruption: Sendable {
  private let flag = Atomic(false)
  private let cleanUp = Mutex<@Sendable () -> Void>({})

  package var isRequested: Bool { flag.load(ordering: .relaxed) }

  /// Takes over the signals that would end or suspend this process in the middle of a fault, and calls `onRequest` at
  /// the first. Only a second Ctrl-C or SIGTERM exits at once, because a closed terminal may send SIGHUP twice.
  package init(onRequest: @escaping @Sendable () -> Void = {}) {
    Signals.ignoreBrokenPipes()
    // It would suspend a background job that prints.
    _ = signal(SIGTTOU, SIG_IGN)
    // `nohup` has asked that a closed terminal end nothing.
    let ignoresHangUp = signal(SIGHUP, SIG_IGN) != nil
    let signals = Signals.pipe([SIGINT, SIGTERM, SIGQUIT, SIGTSTP] + (ignoresHangUp ? [] : [SIGHUP]))
    Task.detached { try? await BlockingThread.run { self.watch(signals, onRequest) } }
  }

  /// For what must not outlive this process even then.
  func beforeForcedExit(_ action: @escaping @Sendable () -> Void) { cleanUp.withLock { $0 = action } }

  private func watch(_ signals: Int32, _ onRequest: () -> Void) {
    while true {
      var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
      guard poll(&waiting, 1, -1) > 0 else { continue }
      for signal in Signals.drain(signals) {
        if !flag.exchange(true, ordering: .relaxed) {
          onRequest()
          Message.printError("interrupted; restoring the cluster. Ctrl-C exits at once.")
        } else if signal == SIGINT || signal == SIGTERM {
          cleanUp.withLock { $0() }
          _exit(128 + signal)
        }
      }
    }
  }
}
