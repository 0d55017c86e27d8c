internal import Glibc
internal import Host
internal import SnapshotFile

/// Objects as the files of a folder. That may be a network mount that hangs, so each call has its own thread.
///
/// The folder is never created, or an absent mount would go unnoticed.
struct FolderStore: ObjectStore {
  let path: String

  func list(prefix: String) async throws -> [String: Int] {
    try await BlockingThread.run {
      guard access(path, F_OK) == 0 else { throw FileError(action: "read", path: path, errno: errno) }
      var sizes: [String: Int] = [:]
      for name in try Directories.names(in: path) where name.hasPrefix(prefix) {
        do throws(FileError) {
          sizes[name] = try FileStatus(path + "/" + name).size
        } catch {
          if error.code != ENOENT { throw FileError(action: "read", path: error.path, errno: error.code) }
        }
      }
      return sizes
    }
  }

  func upload(file: String, as name: String) async throws {
    do { try await copy(file, to: name) } catch let error as SnapshotFileError where error.isOutOfSpace {
      throw UploadRefusal(description: "\(error)")
    }
  }

  private func copy(_ file: String, to name: String) async throws {
    try await BlockingThread.run {
      let (source, target) = (try SnapshotReader(path: file), try PartialFile(path: path + "/" + name))
      defer { target.close() }
      for range in Self.parts(of: source.size, each: 1 << 20) {
        try target.append(source.bytes(at: range.lowerBound, count: range.count)[...])
      }
      try target.commit()
    }
  }

  func read(_ name: String, range: Range<Int>) async throws -> [UInt8] {
    try await BlockingThread.run {
      try SnapshotReader(path: path + "/" + name).bytes(at: range.lowerBound, count: range.count)
    }
  }

  func delete(_ name: String) async throws {
    try await BlockingThread.run { try DurableFile.remove(path + "/" + name) }
  }
}
