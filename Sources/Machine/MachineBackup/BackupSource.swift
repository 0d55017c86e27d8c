package import Archive
internal import BackupFile
internal import Host
internal import KubeObject
package import MachineState
internal import SnapshotFile

/// Where a past state of a cluster is kept.
package enum BackupSource: Sendable {
  /// A file of `tern backup save`, or a snapshot.
  case file(String, passphrase: String?)
  case archive(ArchiveFetch)

  struct Unpacked: Sendable {
    /// The path of a snapshot.
    var snapshot: String
    /// Nil for a snapshot, and for the archive of a store alone.
    var manifest: BackupManifest?
    /// Nil for a snapshot.
    var moment: Moment?
  }

  /// Verifies what it reads, and writes only into `directory`.
  func unpack(in directory: String) async throws -> Unpacked {
    let snapshot = directory + "/snapshot"
    switch self {
    case .archive(let fetch):
      let fetched = try await fetch.run(to: snapshot)
      var manifest =
        fetched.manifest == Archiver.emptyManifest ? nil : try BackupManifest.parse(fetched.manifest)
      manifest?.time = Timestamp(seconds: fetched.report.moment.milliseconds / 1000)
      return Unpacked(snapshot: snapshot, manifest: manifest, moment: fetched.report.moment)
    case .file(let path, let passphrase):
      return try await BlockingThread.run {
        do {
          let (reader, file) = (
            try BackupReader(path: path, passphrase: passphrase), try PartialFile(path: snapshot)
          )
          defer { file.close() }
          let manifest = try BackupManifest.parse(reader.read { try file.append($0[...]) }.manifest)
          try file.commit()
          return Unpacked(
            snapshot: snapshot, manifest: manifest, moment: Moment(milliseconds: manifest.time.seconds * 1000)
          )
        } catch let problem as BackupProblem
          where passphrase == nil && [.plainSnapshot, .notBackup].contains(problem)
        {
          return Unpacked(snapshot: path)
        } catch {
          throw ClusterBackup.failure(error, in: path)
        }
      }
    }
  }

  /// Calls `body` with a file of `tern backup save` and its passphrase. That of an archive's moment is temporary.
  package func withFile(on layout: MachineLayout, _ body: (String, String?) async throws -> Void) async throws
  {
    if case .file(let path, let passphrase) = self { return try await body(path, passphrase) }
    try await ScratchDirectory.with("restore", on: layout) { directory in
      let (state, path) = (try await unpack(in: directory), directory + "/backup")
      guard let manifest = state.manifest, let moment = state.moment else {
        throw CommandFailure(
          "this archive is of a store alone, without a cluster's keys. Use `tern snapshot fetch`.")
      }
      let file = try PartialFile(path: path)
      defer { file.close() }
      try BackupWriter.write(manifest, snapshot: SnapshotReader(path: state.snapshot), to: file, key: nil)
      try file.commit()
      try DurableFile.remove(state.snapshot)
      StandardError.print("restoring the state of \(moment)")
      try await body(path, nil)
    }
  }
}
