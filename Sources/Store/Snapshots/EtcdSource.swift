import SnapshotFile

/// A snapshot or database file of etcd, read with progress on standard error.
struct EtcdSource {
  let reader: SnapshotReader

  /// Returns nil for a file of any other kind.
  init?(_ reader: SnapshotReader) throws {
    let start = try reader.bytes(at: 0, count: min(reader.size, EtcdDatabase.signatureSize))
    guard EtcdDatabase.matches(start) else { return nil }
    guard reader.lockShared() else {
      throw SnapshotFileError.unreadable(
        path: reader.path,
        cause: "etcd is using it. Stop etcd, or take a snapshot with `etcdctl snapshot save`")
    }
    self.reader = reader
  }

  /// Returns the SHA-256 of the database, after comparing it with the file's own if it has one.
  func digest(label: String) throws -> [UInt8] {
    var progress = ProgressMeter(label, total: reader.size)
    let digest = try reader.read(requiresChecksum: false) { progress.advance(by: $0.count) }
    progress.finish()
    return digest
  }

  func read<Result>(label: String, _ body: (EtcdDatabase) throws -> Result) throws -> Result {
    var progress = ProgressMeter(label, total: reader.size)
    do {
      let database = try EtcdDatabase(size: reader.contentSize) { offset, count in
        progress.advance(by: count)
        return try reader.bytes(at: offset, count: count)
      }
      let result = try body(database)
      progress.finish()
      return result
    } catch let error as EtcdSnapshotError {
      throw SnapshotFileError.invalid(path: reader.path, reason: error.description)
    }
  }
}
