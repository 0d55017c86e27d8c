internal import Archive
internal import Host
internal import KubeObject
package import MachineState
internal import Snapshots

/// A state to which a master's cluster can go back, checked against the keys that the cluster would then have.
package struct PastState: Sendable {
  /// The path of a verified snapshot.
  package let snapshot: String
  /// A moment or a file, for messages.
  package let name: String
  package let revision: Int64
  /// The present encryption.yaml with the past's keys added. Nil if the present one does.
  package private(set) var encryption: [UInt8]?
  /// The objects that could not be read even then.
  package private(set) var problem: String?

  /// The state is valid during `body`. Nothing of the cluster changes.
  package static func with(
    _ source: BackupSource, on machine: Machine, _ body: (PastState) async throws -> Void
  ) async throws {
    try await ScratchDirectory.with("restore", on: machine.layout) { directory in
      let present = try BackupManifest(of: machine, as: ServiceUser.find(), seconds: 0)
      let past = try await source.unpack(in: directory)
      let state = try await BlockingThread.run { try PastState(past, present: present, directory: directory) }
      // The recovery needs the space for its own copies.
      try DurableFile.remove(directory + "/data.mdb")
      try await body(state)
    }
  }

  private init(_ past: BackupSource.Unpacked, present: BackupManifest, directory: String) throws {
    (snapshot, name) = (past.snapshot, past.moment?.description ?? past.snapshot)
    let contents = try SnapshotContents(path: snapshot, directory: directory)
    revision = contents.status.revision
    // A snapshot from before `tern adopt` has no settings.
    if let settings = try contents.value(of: SettingsStore.key).map(ClusterSettings.parse),
      settings.name != present.settings.name
    {
      throw CommandFailure(
        "the state of \(name) is that of the cluster \(settings.name), and this is \(present.settings.name). "
          + "Nothing was changed. `tern backup restore` rebuilds that cluster from one of its backups.")
    }
    var census = try contents.census(SnapshotCodec(present))
    if census.problem != nil, present.ownersEncryptionFile == nil, let file = present.keys.encryption {
      let current = try YAML.parse(file)
      let merged = EncryptionMerge.adding(
        (try? YAML.parse(past.manifest?.keys.encryption ?? [])) ?? .null, to: current,
        for: census.unreadable.keys.sorted())
      if merged != current {
        encryption = try YAML.write(merged)
        census = try contents.census(SnapshotCodec(encryption: encryption, prefix: present.storePrefix))
      }
    }
    problem = census.problem
  }
}
