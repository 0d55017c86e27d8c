internal import Host
internal import Keyspace
package import Raft
internal import WriteAheadLog

#if canImport(Glibc)
  internal import Glibc
#endif

/// What a check of a member's data directory has read. A part that is not there counts nothing.
package struct CheckedData: Sendable {
  package var records: UInt64 = 0
  /// As of the last checkpoint.
  package var revision: Int64 = 0
  package var entries: UInt64 = 0
}

/// Reads all that a data directory holds and changes nothing but the length of the keyspace's file. The member may not be running.
package enum DataCheck {
  /// Throws for the first corruption that it finds: any that opening the directory would, or a mismatch
  /// between the log and the keyspace. LMDB trusts its pages, so a corrupt one may crash the process, and a
  /// caller that needs the result runs this in a child process. Pass `isHeld` if the caller or its parent
  /// already holds the directory, so that the log's own lock is not taken.
  package static func run(directory: String, isHeld: Bool = false) throws -> CheckedData {
    var checked = CheckedData()
    _ = try ChecksummedFile.read(directory + "/identity")
    let store = try VersionStore.check(directory: directory + "/keyspace")
    if let store {
      checked.records = store.records
      checked.revision = store.position.revision
    }
    guard access(directory + "/log", F_OK) == 0 || errno != ENOENT else { return checked }
    guard let log = try WriteAheadLog.inspect(directory: directory + "/log", locks: !isHeld) else {
      return checked
    }
    checked.entries = log.last.index - log.cut.index
    if let store { try checkAgreement(of: store, with: log) }
    return checked
  }

  /// Verifies a snapshot's file and returns its log position. Throws if it is not intact.
  @Sendable package static func inspect(snapshot path: String) throws -> LogPosition {
    let found = try VersionStore.inspectSnapshot(path)
    return LogPosition(index: found.appliedIndex, term: found.appliedTerm)
  }

  private static func checkAgreement(of store: CheckedStore, with log: RecoveredLog) throws(StoreError) {
    let checkpoint = LogPosition(index: store.position.appliedIndex, term: store.position.appliedTerm)
    let agreement: Reconciliation
    do throws(MembershipError) {
      let membership = try Membership(stored: store.membership) ?? .none
      agreement = try log.reconciled(with: checkpoint, membership: membership)
    } catch {
      throw .corrupt("cannot decode the stored membership: \(error)")
    }
    guard case .missing(let cut) = agreement else { return }
    throw .corrupt(
      "its applied index is \(checkpoint.index), but the WAL has been compacted up to index \(cut)")
  }
}

/// A file in a data directory that marks its data as possibly corrupt, after a sign of corruption or a crash.
/// The next start checks all data before it serves clients.
package enum Suspicion {
  /// The file is next to `identity`. The crash handler, which writes it too, needs only its name.
  package static let fileName = "suspect"

  /// Returns the recorded reason, or nil if the file does not exist.
  package static func read(in directory: String) throws -> String? {
    let path = "\(directory)/\(fileName)"
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else {
      if errno == ENOENT { return nil }
      throw FileError(action: "open", path: path, errno: errno)
    }
    defer { close(file) }
    var bytes = [UInt8](repeating: 0, count: 4096)
    // The file counts even if it cannot be read.
    let count = max(0, Glibc.read(file, &bytes, bytes.count))
    return String(decoding: bytes[..<count].prefix { $0 != 10 }, as: UTF8.self)
  }

  /// Durable on return. A disk that refuses it leaves the member no worse than without it.
  package static func write(_ reason: String, in directory: String) {
    // Even an empty file is enough.
    try? DurableFile.write(Array((reason + "\n").utf8), to: "\(directory)/\(fileName)")
    try? DurableFile.syncDirectory(of: "\(directory)/\(fileName)")
  }

  package static func remove(in directory: String) throws {
    try DurableFile.remove("\(directory)/\(fileName)")
    try DurableFile.syncDirectory(of: "\(directory)/\(fileName)")
  }
}
