import CCrash
import Glibc
import Host
import Member

/// Handles a crash of the process, whether from a bug or because LMDB trusted a corrupt page.
enum CrashHandler {
  /// From now on a crash logs one line, marks the data directory as suspect, and ends the process at once.
  /// The Swift runtime would first run its backtracer, and the process would keep its ports and its directory
  /// for up to minutes. Setting SWIFT_BACKTRACE brings the backtrace back.
  static func install(member: String, directory: String) {
    SignalStack.install()
    let wantsBacktrace = getenv("SWIFT_BACKTRACE") != nil
    let line = "member \(member) crashed; its data will be verified on restart: "
    _ = tern_crash_install(
      Directories.absolute(directory), Suspicion.fileName, line, wantsBacktrace ? 1 : 0)
  }
}
