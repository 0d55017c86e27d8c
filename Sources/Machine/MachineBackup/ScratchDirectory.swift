internal import FoundationEssentials
internal import Glibc
internal import Host
internal import MachineState

/// A directory for unencrypted copies of the store, which only root can read.
enum ScratchDirectory {
  /// Calls `body` with an empty directory, and removes that afterwards. What a killed process has left goes first.
  static func with<Value>(_ name: String, on layout: MachineLayout, _ body: (String) async throws -> Value)
    async throws -> Value
  {
    guard geteuid() == 0 else { throw CommandFailure("this command needs root. Use sudo.", status: .usage) }
    try DurableFile.createDirectory(layout.nodeDirectory)
    let directory = "\(layout.nodeDirectory)/\(name)"
    if let process = DirectoryLock.holder(of: directory) {
      throw CommandFailure(
        "process \(process) is reading a backup. Wait until it has finished.", status: .busy)
    }
    let lock = try DirectoryLock(directory)
    defer {
      withExtendedLifetime(lock) { _ = try? FileManager.default.removeItem(atPath: directory) }
      // Only if it is empty, as on a machine whose restore has failed.
      rmdir(layout.nodeDirectory)
    }
    try? FileManager.default.removeItem(atPath: directory + "/files")
    try Directories.create(directory + "/files")
    return try await body(directory + "/files")
  }
}
