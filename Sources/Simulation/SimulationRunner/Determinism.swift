import Glibc
import Host

/// Swift seeds its hash tables anew in each process, and walks of dictionaries follow them. The same seed can
/// only give the same run when that is switched off, which must be done before the process starts.
package enum Determinism {
  private static let variable = "SWIFT_DETERMINISTIC_HASHING"

  package static func ensure() {
    guard getenv(variable) == nil else { return }
    setenv(variable, "1", 1)
    // LMDB asks for two cleared megabytes at each start of a member: fresh pages are clear already.
    setenv("MALLOC_MMAP_THRESHOLD_", "1048576", 0)
    var arguments = CommandLine.arguments.map { strdup($0) }
    arguments.append(nil)
    execv("/proc/self/exe", arguments)
    StandardError.print("cannot re-execute with \(variable)=1: runs of the same seed may differ")
  }
}
