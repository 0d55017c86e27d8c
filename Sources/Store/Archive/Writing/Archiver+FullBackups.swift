internal import BackupFile
internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import Logging
internal import ObjectStorage
internal import SnapshotFile

extension Archiver {
  /// What reading a full backup back has shown.
  typealias Verdict = BackupVerdicts.Verdict

  /// An object is uploaded again after this many failures to read it back.
  static let maxReadFailures = 8

  func createScratch(_ scratch: String, for bytes: Int, freeBytes: Int) throws {
    let needed = min(bytes, 1 << 60) + SegmentSpool.reservedBytes
    guard freeBytes >= needed else {
      throw CommandFailure("\(directory) needs \(needed >> 20) MiB of free space")
    }
    try Directories.create(scratch)
  }

  /// Creates `scratch`, which the caller removes. Throws if the disk lacks space, or the archive is another cluster's.
  func prepareBackup(of lineage: ArchiveLineage, _ client: EtcdClient, freeBytes: Int) async throws {
    let size = Int(min(max(try await client.status().dbSizeInUse, 0), 1 << 50))
    try createScratch(scratch, for: 2 * size, freeBytes: freeBytes)
    try await archive.claim(for: lineage.origin, through: scratch + "/identity")
  }

  /// Uploads it in the format of `tern backup`, and returns the entry with its size.
  func upload(snapshot: String, as backup: ArchiveEntry) async throws -> ArchiveEntry {
    let file = try PartialFile(path: scratch + "/backup")
    defer { file.close() }
    try await BlockingThread.run {
      try BackupWriter.write(
        manifest: manifest(backup.time), snapshot: SnapshotReader(path: snapshot), key: archive.key
      ) {
        try file.append($0)
      }
      try DurableFile.remove(snapshot)
    }
    var entry = backup
    entry.size = file.size
    do {
      try await archive.objects.upload(file: file.partialPath, as: entry.name)
    } catch {
      try? await archive.objects.delete(entry.name)
      throw error
    }
    return entry
  }

  /// Downloads and decrypts it. It waits through an outage, and throws only if the task is cancelled.
  func verify(_ backup: ArchiveEntry, _ spool: SegmentSpool, forRetention: Bool = false) async throws
    -> Verdict
  {
    // Retention runs beside the making of backups.
    let (goal, scratch) =
      forRetention ? ("verify an old backup", retentionScratch) : ("verify a full backup", scratch)
    var failures = 0
    return try await problems.retrying(goal, atLeastEvery: .seconds(16)) {
      try createScratch(scratch, for: backup.size, freeBytes: spool.freeBytes)
      defer { try? FileManager.default.removeItem(atPath: scratch) }
      do {
        _ = try await archive.read(backup, through: scratch + "/download", snapshot: nil)
      } catch let problem as BackupProblem {
        logger.warning("\(backup.name) \(problem)")
        return problem.isCorruption ? .corrupt : .unreadable
      } catch {
        // A failure counts only while the server responds otherwise.
        let size = try await archive.objects.list(prefix: backup.name)[backup.name]
        failures += 1
        guard size == backup.size, failures < Self.maxReadFailures else { return .unreadable }
        throw error
      }
      logger.notice("full backup verified", metadata: ["name": "\(backup.name)", "bytes": "\(backup.size)"])
      return .intact
    }
  }

  func upload(_ record: BranchRecord, of lineage: ArchiveLineage) async throws {
    let file = directory + "/branch"
    try await archive.claim(for: lineage.origin, through: file)
    defer { try? DurableFile.remove(file) }
    try await BlockingThread.run { try DurableFile.write(Array("\(record.name)\n".utf8), to: file) }
    try await archive.objects.upload(file: file, as: record.name)
  }

  /// Throws if the archive is another cluster's. Each calling task has its own `purpose`.
  func delete(_ names: [String], of lineage: ArchiveLineage, purpose: String) async throws {
    guard !names.isEmpty else { return }
    try await archive.claim(for: lineage.origin, through: "\(directory)/\(purpose)-identity")
    for name in names { try await archive.objects.delete(name) }
  }

  /// Whether a crash has left this file in a folder, given that no full backup is being uploaded. If changes are
  /// still being uploaded after an hour, a deletion only makes their archiver try again. Other
  /// `timelines` may have archivers of their own.
  static func isAbandonedUpload(_ name: String, sparing timelines: [Int64], at now: Moment) -> Bool {
    guard name.hasSuffix(PartialFile.suffix),
      let entry = ArchiveEntry(name: String(name.dropLast(PartialFile.suffix.count)), size: 0),
      !timelines.contains(entry.timeline)
    else { return false }
    return entry.kind == .backup || now - entry.time >= .seconds(3600)
  }
}
