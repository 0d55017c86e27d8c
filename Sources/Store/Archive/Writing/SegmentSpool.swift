internal import BackupFile
internal import DequeModule
internal import Glibc
internal import Host
internal import SnapshotFile

/// Encrypted segments that wait on the local disk for their upload, so that an outage may outlast the store's history.
///
/// They are not synced, which would delay a member's log on the same disk. A start drops those that are corrupt.
actor SegmentSpool {
  private static let maxBytes = 1 << 30
  /// The archiver leaves this much of the disk to the store.
  static let reservedBytes = 512 << 20

  private let directory: String
  private let key: BackupKey
  private let additions = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
  private var bytes = 0
  /// The oldest first.
  private(set) var entries: Deque<ArchiveEntry> = []

  init(directory: String, key: BackupKey) throws {
    self.directory = directory
    self.key = key
    try Directories.create(directory)
    for name in try Directories.names(in: directory) {
      let sealed = try SmallFile.read(directory + "/" + name, limit: ChangeSegment.maxBytes)
      do {
        guard let entry = ArchiveEntry(name: name, size: sealed.count) else { throw BackupProblem.truncated }
        _ = try key.open(sealed, label: name)
        entries.append(entry)
        bytes += entry.size
      } catch BackupProblem.wrongPassphrase {
        // The segment is kept for a start with the right passphrase.
        continue
      } catch is BackupProblem {
        try DurableFile.remove(directory + "/" + name)
      }
    }
    entries.sort()
  }

  /// Returns nil if it is not here, as after its upload.
  nonisolated func segment(_ entry: ArchiveEntry) async -> LinkedSegment? {
    try? await BlockingThread.run { @Sendable [key, path = path(of: entry)] in
      let sealed = try SmallFile.read(path, limit: ChangeSegment.maxBytes)
      return try LinkedSegment(.parse(key.open(sealed, label: entry.name)), as: entry)
    }
  }

  nonisolated func path(of entry: ArchiveEntry) -> String { directory + "/" + entry.name }

  nonisolated var freeBytes: Int { Directories.freeBytes(in: directory) ?? 0 }

  /// Waits until there is a segment. Only one task may call it. Returns nil if that is cancelled.
  func first() async -> ArchiveEntry? {
    if entries.isEmpty { for await _ in additions.stream where !entries.isEmpty { break } }
    return entries.first
  }

  func add(_ segment: ChangeSegment, as entry: ArchiveEntry) async throws {
    guard entries.isEmpty || (bytes < Self.maxBytes && freeBytes > Self.reservedBytes) else {
      throw CommandFailure("\(directory) has no space for more changes that wait for their upload")
    }
    var stored = entry
    stored.size = try await BlockingThread.run { @Sendable [key, path = path(of: entry)] in
      let file = try PartialFile(path: path)
      defer { file.close() }
      try BackupWriter.write(
        manifest: Array(entry.name.utf8), snapshot: MemorySource(segment.encoded), key: key
      ) {
        try file.append($0)
      }
      guard rename(file.partialPath, path) == 0 else {
        throw FileError(action: "write", path: path, errno: errno)
      }
      return file.size
    }
    entries.append(stored)
    bytes += stored.size
    additions.continuation.yield()
  }

  func removeFirst() {
    let entry = entries.removeFirst()
    bytes -= entry.size
    unlink(path(of: entry))
  }
}
