internal import Bytes
import FoundationEssentials
import Glibc
import Host
package import Keyspace
import MasterProcess
import Member
import Raft
import SnapshotFile
import WriteAheadLog

/// Makes a snapshot from one member's files, which needs no quorum. The member may be running, and its files are only
/// read.
///
/// The keyspace on disk is a checkpoint, so the rest of the log is applied to a copy of it. That includes entries which
/// the member does not know to be committed, as with `--force-new-cluster`: they may have been acknowledged.
package struct MemberExport: Sendable {
  /// A running member may change a file while it is copied.
  private static let attempts = 4
  private static let batchBytes = 4 << 20

  private let directory: String
  private let scratch: String

  /// `scratch` is created and removed again. It needs room for the member's data.
  package init(directory: String, scratch: String) {
    self.directory = directory
    self.scratch = scratch
  }

  /// Returns nil if the member has no data. `logProblem` says why its log could not be read, if so. The snapshot then
  /// has only the checkpoint.
  package func save(to path: String) throws -> (status: SnapshotStatus, logProblem: String?)? {
    guard access(directory + "/restoring", F_OK) != 0 else {
      throw CommandFailure("\(directory) contains an incomplete restore")
    }
    guard access(directory + "/keyspace/data.mdb", F_OK) == 0 || errno != ENOENT else { return nil }
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    var remaining = DirectoryLock.holder(of: directory) == nil ? 1 : Self.attempts
    while true {
      remaining -= 1
      do {
        let store = try copyKeyspace()
        let logProblem = try replayLog(into: store)
        if logProblem != nil, remaining > 0 { continue }
        guard store.position.appliedIndex > 0 else { return nil }
        return (try Self.write(store, to: path), logProblem)
      } catch  where remaining > 0 {
        continue
      }
    }
  }

  private func copyKeyspace() throws -> VersionStore {
    try? FileManager.default.removeItem(atPath: scratch)
    try DurableFile.createDirectory(scratch + "/keyspace")
    let before = modificationTime(of: "keyspace/data.mdb")
    try copy("keyspace/data.mdb")
    guard modificationTime(of: "keyspace/data.mdb") == before else {
      throw CommandFailure("\(directory) keeps changing. Stop its member, and try again.")
    }
    if let problem = try OfflineCheck.problemInChildProcess(ofDirectory: scratch) {
      throw CommandFailure(
        "the data in \(directory) is corrupt: \(problem.replacing(scratch, with: directory))")
    }
    return try VersionStore.open(directory: scratch + "/keyspace")
  }

  private func replayLog(into store: VersionStore) throws -> String? {
    try DurableFile.createDirectory(scratch + "/log")
    for name in try Directories.names(in: directory + "/log") where name.hasSuffix(".log") {
      try copy("log/" + name)
    }
    do {
      return try Self.replay(logIn: scratch + "/log", into: store)
    } catch let error as LogError where Quarantine.isCorruption(error) {
      return "\(error)".replacing(scratch, with: directory)
    }
  }

  /// Returns why the log does not fit the keyspace, if so.
  static func replay(logIn directory: String, into store: VersionStore) throws -> String? {
    var options = LogOptions(spareSegments: 0, tailBytes: 0)
    options.makesNew = false
    let (log, recovered) = try WriteAheadLog.open(directory: directory, options: options)
    defer { try? log.close() }
    let checkpoint = LogPosition(index: store.position.appliedIndex, term: store.position.appliedTerm)
    switch try recovered.reconciled(with: checkpoint, membership: .none) {
    case .startAnew: return nil
    case .missing(let cut):
      return "it starts after index \(cut), but the keyspace ends at \(checkpoint.index)"
    case .keep: break
    }
    let keyspace = Keyspace(store: store)
    while let entries = try log.read(
      from: store.position.appliedIndex + 1, through: recovered.last.index, maxBytes: batchBytes),
      !entries.isEmpty
    {
      let committed = entries.map { entry in
        let start = entry.kind == .command ? CommandEnvelope.headerLength : .max
        return CommittedEntry(
          index: entry.index, term: entry.term, shared: entry.payload, start: min(start, entry.payload.count)
        )
      }
      _ = try keyspace.apply(committed, collectsPrevious: false)
      if store.wantsCheckpoint { _ = try store.checkpoint() }
    }
    return nil
  }

  /// Saves a keyspace as a verified snapshot file.
  package static func write(_ store: VersionStore, to path: String) throws -> SnapshotStatus {
    _ = try store.checkpoint()
    let stream = try store.snapshotStream(compacting: true)
    defer { stream.cancel() }
    let file = try PartialFile(path: path)
    defer { file.close() }
    let checksum = SnapshotChecksum()
    while let chunk = try stream.next() {
      checksum.update(chunk.bytes[...])
      try file.append(chunk.bytes[...])
    }
    try file.append(checksum.digest[...])
    var status = try SnapshotStatus(verifying: SnapshotReader(path: file.partialPath))
    try file.commit()
    status.file = path
    return status
  }

  private func copy(_ name: String) throws {
    let (source, target) = ("\(directory)/\(name)", "\(scratch)/\(name)")
    let input = open(source, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
    guard input >= 0 else { throw FileError(action: "read", path: source, errno: errno) }
    defer { close(input) }
    guard let status = FileStatus(descriptor: input), status.kind == .regular else {
      throw CommandFailure("\(source) is not a regular file")
    }
    let output = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard output >= 0 else { throw FileError(action: "write", path: target, errno: errno) }
    defer { close(output) }
    while case let count = sendfile(output, input, nil, 1 << 30), count != 0 {
      guard count > 0 || errno == EINTR else {
        throw FileError(action: "copy \(source) to", path: target, errno: errno)
      }
    }
  }

  private func modificationTime(of name: String) -> [Int] {
    let time = (try? FileStatus("\(directory)/\(name)").modified) ?? (seconds: 0, nanoseconds: 0)
    return [time.seconds, time.nanoseconds]
  }
}
