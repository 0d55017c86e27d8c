import Glibc
package import Logging

/// The life cycle of a server process: it runs until SIGTERM or SIGINT, and then shuts down gracefully.
package struct Daemon: Sendable {
  private let signals: Int32

  /// Starts to catch signals. Create it first, so that a signal during startup is not lost.
  package init() {
    Signals.ignoreBrokenPipes()
    signals = Signals.pipe([SIGTERM, SIGINT])
  }

  /// Runs `server` in a task that the first signal cancels, and logs how it ended.
  package func run(
    logger: Logger, _ server: @escaping @Sendable () async throws -> Void
  ) async throws(CommandFailure) {
    let task = Task { try await server() }
    Signals.watch(signals) { signal in
      logger.notice("stopping", metadata: ["signal": "\(signal)"])
      task.cancel()
    }
    do {
      try await task.value
    } catch is CancellationError {
      // The signal came before the server had started.
    } catch {
      logger.critical("stopped: \(error)")
      throw CommandFailure()
    }
    logger.notice("stopped")
  }
}
