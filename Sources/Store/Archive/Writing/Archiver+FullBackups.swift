internal import Backup
internal import BackupFile
internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import Logging
internal import ObjectStorage
internal import SnapshotFile

extension Archiver {
  /// Verifies the records of a snapshot, uploads it in the format of `tern backup`, and reads it back.
  func makeBackup(of lineage: ArchiveLineage, _ client: EtcdClient, freeBytes: Int) async throws
    -> ArchiveEntry
  {
    let needed =
      2 * Int(min(max(try await client.status().dbSizeInUse, 0), 1 << 50)) + SegmentSpool.reservedBytes
    guard freeBytes >= needed else {
      throw CommandFailure("\(directory) needs \(needed >> 20) MiB of free space")
    }
    try Directories.create(scratch)
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    try await archive.claim(for: lineage.origin, through: scratch + "/identity")
    let snapshot = try await SnapshotSave.run(to: scratch + "/snapshot", from: store)
    guard try await ArchiveRecords(client).lineage() == lineage else {
      throw CommandFailure("the store has been restored meanwhile")
    }
    let (time, file) = (Moment.now(), try PartialFile(path: scratch + "/backup"))
    defer { file.close() }
    try await BlockingThread.run {
      try BackupWriter.write(
        manifest: manifest(time), snapshot: SnapshotReader(path: snapshot.file), key: archive.key
      ) {
        try file.append($0)
      }
      try DurableFile.remove(snapshot.file)
    }
    let entry = ArchiveEntry(
      kind: .backup, timeline: lineage.timeline, time: time, first: snapshot.revision,
      last: snapshot.revision, size: file.size)
    do {
      try await archive.objects.upload(file: file.partialPath, as: entry.name)
      _ = try await archive.read(entry, through: scratch + "/download", snapshot: nil)
    } catch {
      try? await archive.objects.delete(entry.name)
      throw error is BackupProblem
        ? CommandFailure("\(archive.url) has returned other bytes than it was sent") : error
    }
    logger.notice("full backup verified", metadata: ["name": "\(entry.name)", "bytes": "\(entry.size)"])
    try? await onBackup(client)
    return entry
  }

  func deleteExpired(after verified: ArchiveEntry) async throws {
    let catalog = try await ArchiveCatalog(listing: archive.objects)
    for entry in catalog.expired(after: verified, retention: .seconds(settings.retentionSeconds)) {
      try await archive.objects.delete(entry.name)
    }
  }
}
