internal import BackupFile
internal import Glibc
internal import Host
package import ObjectStorage
internal import SnapshotFile
internal import Snapshots

/// The encrypted objects at one URL.
struct ArchiveStore: Sendable {
  /// The object that has the `origin` of the cluster to which the archive belongs.
  private static let identity = "identity"
  static let partBytes = 8 << 20

  let url: String
  var objects: any ObjectStore
  let key: BackupKey
  /// How much may be downloaded in parallel. An archiver reads one part at a time, to keep its memory small.
  var readAheadBytes = 0

  init(_ settings: ArchiveSettings) throws {
    (url, objects) = (settings.location.url, try settings.location.open())
    key = BackupKey(passphrase: settings.passphrase)
  }

  /// Takes an unused URL for this cluster. Throws if it has another cluster's backups or another passphrase.
  func claim(for origin: String, through file: String) async throws {
    guard let size = try await objects.list(prefix: Self.identity)[Self.identity] else {
      defer { try? DurableFile.remove(file) }
      try await BlockingThread.run {
        try DurableFile.write(key.seal(Array(origin.utf8), label: Self.identity), to: file)
      }
      return try await objects.upload(file: file, as: Self.identity)
    }
    do {
      guard try await content(of: Self.identity, size: min(size, 4096)) == Array(origin.utf8) else {
        throw CommandFailure("\(url) has the backups of another cluster. Choose another URL.")
      }
    } catch BackupProblem.wrongPassphrase {
      throw CommandFailure("\(url) has backups with another passphrase. Use that one, or choose another URL.")
    } catch is BackupProblem {
      throw CommandFailure(
        "the object `\(Self.identity)` in \(url) is corrupt. If the backups are this cluster's, delete it.")
    }
  }

  /// Reads what `BackupKey.seal` has written. Throws a `BackupProblem` if the object is at fault.
  func content(of name: String, size: Int) async throws -> [UInt8] {
    guard size <= ChangeSegment.maxBytes else { throw BackupProblem.invalid("it is too large") }
    var sealed: [UInt8] = []
    try await objects.download(name, size: size) { sealed += $0 }
    return try await BlockingThread.run { [sealed] in try key.open(sealed, label: name) }
  }

  /// Throws a `BackupProblem` if the object is at fault.
  func segment(_ entry: ArchiveEntry) async throws -> LinkedSegment {
    try LinkedSegment(.parse(await content(of: entry.name, size: entry.size)), as: entry)
  }

  /// Puts the keyspace of a full backup into the directory, and returns its manifest.
  func unpack(_ backup: ArchiveEntry, in directory: String, progress: (Int) -> Void = { _ in }) async throws
    -> [UInt8]
  {
    let file = try PartialFile(path: directory + "/data.mdb")
    defer { file.close() }
    let manifest = try await read(
      backup, through: directory + "/download", snapshot: file, progress: progress)
    try await BlockingThread.run {
      guard try SnapshotStatus.verify(file.partialPath).revision == backup.last else {
        throw BackupProblem.invalid("it was written under another name")
      }
      guard truncate(file.partialPath, off_t(file.size - SnapshotChecksum.size)) == 0 else {
        throw FileError(action: "write", path: file.partialPath, errno: errno)
      }
      try file.commit()
    }
    return manifest
  }

  /// Downloads and decrypts a full backup, and returns its manifest. Throws a `BackupProblem` if the object is at fault.
  /// `progress` gets the number of bytes that have been downloaded.
  func read(
    _ backup: ArchiveEntry, through path: String, snapshot: PartialFile?, progress: (Int) -> Void = { _ in }
  )
    async throws -> [UInt8]
  {
    guard backup.size < 1 << 43 else { throw BackupProblem.invalid("it is too large") }
    let file = try PartialFile(path: path)
    defer { file.close() }
    let ranges = stride(from: 0, to: backup.size, by: Self.partBytes).map {
      $0..<min($0 + Self.partBytes, backup.size)
    }
    let parts = ReadAhead(ranges, maxBytes: readAheadBytes, size: \.count) {
      try await objects.read(backup.name, range: $0)
    }
    for _ in ranges {
      try file.append(await parts.next()[...])
      progress(file.size)
    }
    return try await BlockingThread.run {
      try BackupReader(SnapshotReader(path: file.partialPath), key: key).read {
        try snapshot?.append($0[...])
      }.manifest
    }
  }
}

extension ArchiveCatalog {
  package init(listing objects: any ObjectStore) async throws {
    self.init(sizes: try await objects.list(prefix: ""))
  }
}

extension Moment {
  static func now() -> Moment { Moment(milliseconds: Int64(Clocks.realtimeNanoseconds() / 1_000_000)) }
}

extension ClockReading {
  /// The wall clock is rounded up, so that nothing that has happened is from after it.
  static func now() -> ClockReading {
    ClockReading(wall: Moment(milliseconds: Moment.now().milliseconds + 1), uptime: Clocks.uptime)
  }
}
