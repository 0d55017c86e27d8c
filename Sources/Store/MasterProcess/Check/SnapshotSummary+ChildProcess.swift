import Host
package import Keyspace
import SnapshotFile

extension SnapshotSummary {
  /// Verifies all records of a snapshot file in a child process, because corrupt pages can crash the reader.
  package init(verifyingInChildProcess path: String) throws {
    try self.init(verifying: path, in: CheckProcess())
  }

  init(verifying path: String, in process: CheckProcess) throws {
    let outcome = try process.run(["--backup=\(path)"])
    let numbers = outcome.output.split(separator: " ").compactMap { Int64($0) }
    guard outcome.termination.isClean, numbers.count == 4 else {
      let termination = outcome.termination == .code(1) ? "" : "the integrity check \(outcome.termination) "
      throw SnapshotFileError.invalid(path: path, reason: termination + outcome.output)
    }
    self.init(revision: numbers[0], compactRevision: numbers[1], keys: numbers[2], leases: numbers[3])
  }
}

extension OfflineCheck {
  /// Verifies a snapshot file without modifying it, and prints its summary for the parent process.
  package static func verify(backup path: String) throws {
    do throws(StoreError) {
      let summary = try SnapshotSummary(verifying: path)
      StandardOutput.print("\(summary.revision) \(summary.compactRevision) \(summary.keys) \(summary.leases)")
    } catch .corrupt(let cause) {
      throw CommandFailure("it is corrupt, or was not saved from Tern (\(cause))")
    } catch {
      throw CommandFailure("\(error)")
    }
  }
}
