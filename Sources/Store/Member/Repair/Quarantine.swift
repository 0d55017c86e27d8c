internal import Failpoints
internal import Host
internal import Keyspace
internal import Logging
internal import Primitives
internal import Raft
internal import WriteAheadLog

#if canImport(Glibc)
  internal import Glibc
#endif

/// Corrupt or incomplete data is never repaired in place. All of it is moved aside, and the member recovers
/// from its peers under a new ID. The corruption may have cost it a vote or an entry that it acknowledged,
/// and Raft is safe only if a member never forgets those.
package enum Quarantine {
  private static let noteName = "damage"
  private static let prefix = "damaged-"
  /// The lock file, which is not moved, because it locks the directory while the process runs.
  private static let claimName = "tern.pid"
  private static let staying = [
    claimName, "identity", noteName, ForcedCluster.markerName, TableCopy.fileName,
  ]

  /// Returns whether the error means that durable data has changed or is missing. An I/O error, a full disk,
  /// a denied permission, another version's format and a locked directory are not corruption: the data may
  /// prove intact later.
  package static func isCorruption(_ error: any Error) -> Bool {
    switch error {
    case let error as LogError:
      if case .corrupted = error { true } else { false }
    case let error as StoreError:
      if case .corrupt = error { true } else { false }
    case let error as KeyspaceError:
      if case .corrupt = error { true } else { false }
    case is CorruptFile, is LostData, is LostEntries, is RecordedCorruption, is Divergence: true
    default: false
    }
  }

  /// Durably writes the corruption marker for the next start. It is for corruption that is found while the
  /// files are in use, and that opening them might not reveal.
  package static func note(_ reason: String, in directory: String) throws {
    try ChecksummedFile.replace("\(directory)/\(noteName)", with: Array(reason.utf8))
  }

  /// Writes the marker for a process that is about to exit because of the corruption. If the disk is too full
  /// for the reason, an empty marker may still fit, and is enough. If that fails too, `Suspicion` at least
  /// makes the next start check all data.
  static func note(_ reason: String, in directory: String, _ logger: Logger) {
    do {
      try note(reason, in: directory)
    } catch {
      logger.error(
        "failed to write the corruption marker for the next start", metadata: ["error": "\(error)"])
      let path = "\(directory)/\(noteName)"
      do {
        try DurableFile.write([], to: path)
        try DurableFile.syncDirectory(of: path)
      } catch {
        Suspicion.write(reason, in: directory)
      }
    }
  }

  /// Throws `RecordedCorruption` if an earlier process called `note`.
  static func checkNote(in directory: String) throws {
    let path = "\(directory)/\(noteName)"
    do {
      guard let reason = try ChecksummedFile.read(path) else { return }
      throw RecordedCorruption(reason: String(decoding: reason, as: UTF8.self))
    } catch is CorruptFile {
      // The marker is written only for corruption, so it counts even if it is unreadable.
      throw RecordedCorruption(reason: "the marker file is unreadable, so the cause is unknown")
    }
  }

  /// Moves the directory's contents into its subdirectory `damaged-TIME`, and returns that path.
  /// `replaceIdentity` replaces the identity file, after a copy of it has been made.
  ///
  /// A crash may interrupt this anywhere, and the next start then repeats it: the marker is written before
  /// anything moves, and removed last. The directory never looks like that of a first start, because three
  /// such members would bootstrap an empty cluster.
  static func quarantine(
    directory: String, because reason: String, at secondsSince1970: UInt64,
    moveLog: (_ target: String) throws -> Void, replaceIdentity: () throws -> Void
  ) throws -> String {
    if access("\(directory)/\(noteName)", F_OK) != 0 { try note(reason, in: directory) }
    let folder = try makeFolder(in: directory, at: secondsSince1970)
    Failpoints.reach(.setAsideFolderMade)
    do {
      try moveLog(folder + "/log")
    } catch {
      // Every start retries, and must not leave an empty directory each time. (`rmdir` keeps one with
      // contents.)
      rmdir(folder)
      throw error
    }
    Failpoints.reach(.setAsideLogMoved)
    for name in try Directories.names(in: directory) where !staying.contains(name) && !name.hasPrefix(prefix)
    {
      try move("\(directory)/\(name)", to: "\(folder)/\(name)")
    }
    Failpoints.reach(.setAsideFilesMoved)
    try DurableFile.copy("\(directory)/identity", to: "\(folder)/identity")
    // `checkMovable` counts the folders that have this file, so an empty one stands for a missing identity.
    if access("\(folder)/identity", F_OK) != 0 { try DurableFile.write([], to: "\(folder)/identity") }
    try DurableFile.syncDirectory(of: folder + "/log")
    try DurableFile.syncDirectory(of: folder)
    Failpoints.reach(.setAsideIdentityCopied)
    try replaceIdentity()
    Failpoints.reach(.setAsideIdentityReplaced)
    try DurableFile.remove("\(directory)/\(noteName)")
    Failpoints.reach(.setAsideNoteRemoved)
    try DurableFile.syncDirectory(of: folder)
    return folder
  }

  /// Renames within the data directory. A missing source is no error, since an earlier attempt may have moved
  /// it.
  static func move(_ path: String, to target: String) throws {
    guard rename(path, target) == 0 || errno == ENOENT else {
      throw FileError(action: "move to quarantine", path: path, errno: errno)
    }
  }

  /// Throws if the log or the keyspace exists in a directory without an identity. A member creates both only after
  /// its identity.
  package static func checkHoldsNoData(_ directory: String) throws {
    guard try Directories.names(in: directory).contains(where: ["log", "keyspace"].contains) else { return }
    throw LostData("\(directory)/identity is missing, but the rest of this member's data exists")
  }

  /// Throws if the log or keyspace directory of an admitted member is empty. Most likely the disk that holds
  /// the data is not mounted.
  package static func checkMounts(_ directory: String) throws {
    for name in ["log", "keyspace"] {
      let path = "\(directory)/\(name)"
      guard access(path, F_OK) == 0, try Directories.names(in: path).isEmpty else { continue }
      throw EmptyFolder(path: path)
    }
  }

  /// Throws if something cannot be renamed within the directory, or if there were already two quarantines
  /// within a day, since more would only fill the disk.
  static func checkMovable(_ directory: String, _ cause: any Error, now: UInt64) throws {
    guard access(directory, F_OK) == 0 else { return }
    let folder = try FileStatus(directory)
    let names = try Directories.names(in: directory)
    for name in names where !staying.contains(name) && !name.hasPrefix(prefix) {
      let path = "\(directory)/\(name)"
      let found = try FileStatus(path, followingLink: false)
      if found.kind == .symbolicLink {
        throw Unmovable(cause: cause, path: path, what: "a symbolic link")
      }
      if found.device != folder.device {
        throw Unmovable(cause: cause, path: path, what: "on a different file system")
      }
    }
    let day = prefix + timestamp(now < 86400 ? 0 : now - 86400)...prefix + timestamp(now) + "~"
    // An interrupted attempt does not count. It has no copy of the identity, which is made last.
    let recent = names.count { day.contains($0) && access("\(directory)/\($0)/identity", F_OK) == 0 }
    guard recent < 2 else { throw RepeatedCorruption(cause: cause, directory: directory) }
  }

  private static func makeFolder(in directory: String, at seconds: UInt64) throws -> String {
    let base = "\(directory)/\(prefix)\(timestamp(seconds))"
    var path = base
    var count = 1
    while mkdir(path, 0o700) != 0 {
      guard errno == EEXIST else { throw FileError(action: "create directory", path: path, errno: errno) }
      count += 1
      path = "\(base)-\(count)"
    }
    try DurableFile.syncDirectory(of: path)
    return path
  }

  /// UTC, as `20260131T120000Z`: it sorts, and no shell needs it quoted.
  private static func timestamp(_ seconds: UInt64) -> String {
    RFC3339.text(seconds: Int64(seconds & 0xFF_FFFF_FFFF)).filter { $0 != "-" && $0 != ":" }
  }
}

/// A part of the data directory is missing, and the rest must not be used without it.
package struct LostData: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) {
    self.description = description
  }
}

/// The leader reports that this member acknowledged entries that its log lacks. The log alone cannot tell
/// such a loss from a write that a crash interrupted.
package struct LostEntries: Error, CustomStringConvertible {
  let last: LogIndex
  let promised: LogIndex

  package var description: String {
    """
    the WAL ends at index \(last), but this member has acknowledged entries up to index \(promised) as \
    durable
    """
  }
}

/// A directory that held a part of the member's data is empty.
struct EmptyFolder: Error, CustomStringConvertible {
  let path: String

  var description: String {
    """
    \(path) is empty, but this member had data there. If a disk belongs there, mount it. If the data is \
    permanently lost, remove the empty directory: the member then quarantines its remaining data and \
    recovers from its peers.
    """
  }
}

/// Corruption of data that cannot be moved to quarantine.
struct Unmovable: Error, CustomStringConvertible {
  let cause: any Error
  let path: String
  let what: String

  var description: String {
    """
    \(cause). The data cannot be quarantined because \(path) is \(what). Nothing was changed. To recover \
    from the other members, move the contents of this member's data directory and of \(path) elsewhere, \
    and start the member with both empty.
    """
  }
}

/// Corruption in a directory that was quarantined repeatedly within the last day.
struct RepeatedCorruption: Error, CustomStringConvertible {
  let cause: any Error
  let directory: String

  var description: String {
    """
    \(cause). This member's data has already been quarantined twice within a day, so its disk or memory \
    may be failing. Nothing was changed. Check the hardware, then delete or move the damaged-* \
    directories in \(directory) to allow another quarantine.
    """
  }
}

/// An earlier process found corruption and recorded it.
package struct RecordedCorruption: Error, CustomStringConvertible {
  let reason: String

  package var description: String { "corruption was detected earlier: \(reason)" }
}
