import Glibc
import Host
import Logging
import Member

/// Verifies data that an earlier run marked as suspect, before the member opens it.
enum StartupCheck {
  /// Returns a description of the corruption, or nil if the data is intact or was not suspect.
  static func run(_ directory: String, _ logger: Logger) async throws -> String? {
    guard let reason = try Suspicion.read(in: directory) else { return nil }
    logger.warning("verifying data integrity before startup", metadata: ["reason": "\(reason)"])
    let process = CheckProcess()
    let outcome = try await withTaskCancellationHandler {
      try await BlockingThread.run { try process.run(["--held-directory", directory]) }
    } onCancel: {
      process.cancel()
    }
    try Task.checkCancellation()
    switch outcome.termination {
    case .code(0): break
    case .code(ExitStatus.failure.rawValue): return outcome.output
    case .signal(SIGSEGV), .signal(SIGBUS), .signal(SIGFPE):
      // The file can be read: that was tried first.
      return "the integrity check \(outcome.termination) \(outcome.output)"
    case .signal(SIGABRT) where outcome.output.contains("mdb.c:"):
      // LMDB's own assertions are about its pages, and name their place.
      return "the integrity check \(outcome.termination) \(outcome.output)"
    case .code, .signal:
      // A trap of our own is no proof of corruption: all members could hit it with intact data.
      throw CommandFailure(
        """
        the data in \(directory) may be corrupt and could not be verified: the integrity check \
        \(outcome.termination) \(outcome.output). Run \(ProgramName.quoting("check data")) for details. To start without \
        the check, remove \(directory)/\(Suspicion.fileName).
        """)
    }
    try Suspicion.remove(in: directory)
    logger.notice("data integrity check passed")
    return nil
  }
}
