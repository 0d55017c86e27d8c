internal import BackupFile
internal import Host
package import ObjectStorage
internal import SnapshotFile

/// The encrypted objects at one URL.
struct ArchiveStore: Sendable {
  /// The object that has the `origin` of the cluster to which the archive belongs.
  private static let identity = "identity"

  let url: String
  let objects: any ObjectStore
  let key: BackupKey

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

  /// Downloads and decrypts a full backup, and returns its manifest. Throws a `BackupProblem` if the object is at fault.
  func read(_ backup: ArchiveEntry, through path: String, snapshot: PartialFile?) async throws -> [UInt8] {
    let file = try PartialFile(path: path)
    defer { file.close() }
    try await objects.download(backup.name, size: backup.size) { try file.append($0[...]) }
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
