package import Archive
internal import BackupFile
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import KubeObject
package import MachineState
internal import SnapshotFile

extension ArchiveFetch {
  /// Calls `body` with a temporary file of `tern backup`, not encrypted, that has the store and the keys of the moment.
  package func withClusterBackup(on layout: MachineLayout, _ body: (String) async throws -> Void) async throws
  {
    guard geteuid() == 0 else { throw CommandFailure("this command needs root. Use sudo.", status: .usage) }
    try DurableFile.createDirectory(layout.nodeDirectory)
    let directory = layout.nodeDirectory + "/restore"
    let lock = try DirectoryLock(directory)
    defer {
      withExtendedLifetime(lock) { _ = try? FileManager.default.removeItem(atPath: directory) }
      // Only if it is empty, as after a failure.
      rmdir(layout.nodeDirectory)
    }
    let (snapshot, path) = (directory + "/snapshot", directory + "/backup")
    let fetched = try await run(to: snapshot)
    guard fetched.manifest != Archiver.emptyManifest else {
      throw CommandFailure(
        "this archive is of a store alone, without a cluster's keys. Use `tern snapshot fetch`.")
    }
    var manifest = try BackupManifest.parse(fetched.manifest)
    manifest.time = Timestamp(seconds: fetched.report.moment.milliseconds / 1000)
    let file = try PartialFile(path: path)
    defer { file.close() }
    try BackupWriter.write(manifest, snapshot: SnapshotReader(path: snapshot), to: file, key: nil)
    try file.commit()
    try DurableFile.remove(snapshot)
    StandardError.print("restoring the state of \(fetched.report.moment)")
    try await body(path)
  }
}
