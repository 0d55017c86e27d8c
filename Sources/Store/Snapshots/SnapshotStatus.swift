package import Host
import Keyspace
import MasterProcess
import Reporting
import SnapshotFile
import StoreAuthorization

/// What a verified snapshot file contains. The property names are the keys of `--output json`.
package struct SnapshotStatus: Encodable, Sendable {
  /// What only a file of etcd reports.
  struct Etcd: Encodable {
    var version: String?
    /// Without a checksum, only the structure of the file is verified.
    var hasChecksum: Bool
    var authEnabled: Bool
    var users: Int
    var roles: Int
  }

  package var file: String
  package var revision: Int64
  /// -1 if the history was never compacted.
  var compactRevision: Int64
  package var keys: Int64
  var leases: Int64
  var sizeBytes: Int
  /// Of the file without its last 32 bytes, which hold this checksum; of all of it if it has none.
  var sha256: String
  var etcd: Etcd?

  /// `tern snapshot status`: verifies the checksum and all records of the file, and does not modify it.
  package static func verify(_ path: String) throws(CommandFailure) -> SnapshotStatus {
    do {
      return try SnapshotStatus(verifying: SnapshotReader(path: path))
    } catch {
      throw CommandFailure(reporting: error)
    }
  }

  init(verifying reader: SnapshotReader) throws {
    let digest: [UInt8]
    let summary: SnapshotSummary
    if let source = try EtcdSource(reader) {
      digest = try source.digest(label: "verifying")
      (summary, etcd) = try source.read(label: "reading etcd's records") { database in
        let auth = database.auth
        let etcd = Etcd(
          version: database.version, hasChecksum: reader.hasChecksum, authEnabled: auth.isEnabled,
          users: auth.users.count, roles: auth.roles.count)
        return (try database.summary(), etcd)
      }
    } else {
      var progress = ProgressMeter("verifying", total: reader.size)
      digest = try reader.read { progress.advance(by: $0.count) }
      summary = try SnapshotSummary(verifyingInChildProcess: reader.path)
      progress.finish()
    }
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
    let common = """
      file       \(file)
      revision   \(revision)
      compacted  \(compactRevision < 0 ? "never" : "at revision \(compactRevision)")
      keys       \(keys)
      leases     \(leases)
      size       \(Text.bytes(Int64(sizeBytes)))
      sha256     \(sha256) (\(etcd?.hasChecksum == false ? "not verified: the file has none" : "verified"))
      """
    guard let etcd else { return common }
    return """
      \(common)
      format     etcd\(etcd.version.map { " " + $0 } ?? "")
      auth       \(etcd.authEnabled ? "enabled" : "disabled"), \(etcd.users) users, \(etcd.roles) roles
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
