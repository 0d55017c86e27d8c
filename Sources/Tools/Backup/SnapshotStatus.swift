package import Host
import Keyspace
import MasterProcess
import Reporting
import SnapshotFile

/// What a verified snapshot file contains. The property names are the keys of `--output json`.
package struct SnapshotStatus: Encodable, Sendable {
  var file: String
  var revision: Int64
  /// -1 if the history was never compacted.
  var compactRevision: Int64
  var keys: Int64
  var leases: Int64
  var sizeBytes: Int
  /// Of the file without its last 32 bytes, which hold this checksum.
  var sha256: String

  /// `tern snapshot status`: verifies the checksum and all records of the file, and does not modify it.
  package static func verify(_ path: String) throws(CommandFailure) -> SnapshotStatus {
    do {
      return try SnapshotStatus(verifying: SnapshotReader(path: path))
    } catch {
      throw CommandFailure(reporting: error)
    }
  }

  init(verifying reader: SnapshotReader) throws {
    var progress = ProgressMeter("verifying", total: reader.size)
    let digest = try reader.read { progress.advance(by: $0.count) }
    let summary = try SnapshotSummary(verifyingInChildProcess: reader.path)
    progress.finish()
    file = reader.path
    revision = summary.revision
    compactRevision = summary.compactRevision
    keys = summary.keys
    leases = summary.leases
    sizeBytes = reader.size
    sha256 = Self.hexadecimal(digest)
  }

  static func hexadecimal(_ bytes: [UInt8]) -> String {
    bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
  }

  package var text: String {
    """
    file       \(file)
    revision   \(revision)
    compacted  \(compactRevision < 0 ? "never" : "at revision \(compactRevision)")
    keys       \(keys)
    leases     \(leases)
    size       \(Text.bytes(Int64(sizeBytes)))
    sha256     \(sha256) (verified)
    """
  }
}

extension CommandFailure {
  /// Chooses the exit status for an error, and adds `advice` to its message.
  init(reporting error: any Error, advice: String = "") {
    switch error {
    case let failure as CommandFailure: self.init(failure.description + advice, status: failure.status)
    case SnapshotFileError.unreadable: self.init("\(error)\(advice)", status: .unreadable)
    default: self.init("\(error)\(advice)")
    }
  }
}
