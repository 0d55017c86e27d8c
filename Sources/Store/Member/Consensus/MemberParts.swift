internal import Failpoints
internal import Keyspace
internal import Logging
internal import Raft
internal import StoreConfiguration
internal import Synchronization

/// The threads, files and callbacks through which the consensus loop acts.
final class MemberParts: Sendable {
  /// What the data directory held at the start.
  struct Start {
    var identity: DataIdentity
    var restored: RestoredState
    /// The contents of the file `members`.
    var cachedTable: TableCopy?
    var hasDowngradeMarker: Bool
  }

  struct Callbacks: Sendable {
    var inspectSnapshot: SnapshotInspection
    /// Bytes of the log's segments in use.
    var logSize: @Sendable () -> Int
    /// Whether the log or a checkpoint waits for disk space.
    var lacksSpace: @Sendable () -> Bool
    var onLeaving: @Sendable () -> Void
    var onFatal: @Sendable (any Error) -> Void
  }

  let dataDirectory: String
  let keyspace: Keyspace
  let traffic = PeerTraffic()
  let metrics: MemberMetrics
  let ownID: OwnID
  let logger: Logger
  let logWriter: LogWriter
  let applier: Applier
  let pending: PendingProposals
  let loader: EntryLoader
  let platform: any Platform
  let callbacks: Callbacks

  init(
    dataDirectory: String, keyspace: Keyspace, metrics: MemberMetrics, ownID: OwnID, logger: Logger,
    logWriter: LogWriter, applier: Applier, pending: PendingProposals, loader: EntryLoader,
    platform: any Platform,
    callbacks: Callbacks
  ) {
    (self.dataDirectory, self.keyspace, self.metrics, self.ownID) = (dataDirectory, keyspace, metrics, ownID)
    (self.logger, self.logWriter, self.applier, self.pending) = (logger, logWriter, applier, pending)
    (self.loader, self.platform, self.callbacks) = (loader, platform, callbacks)
  }

  static func snapshotFolder(in dataDirectory: String) -> String { dataDirectory + "/snapshots" }

  /// Makes the identity durable, and then shows its IDs to other threads.
  func save(_ identity: DataIdentity, replacing old: DataIdentity) throws {
    try identity.save(replacing: old)
    (ownID.cluster, ownID.value) = (identity.clusterID, identity.memberID)
  }

  func save(_ table: TableCopy) {
    saveInBackground { [dataDirectory] in try table.save(in: dataDirectory) }
  }

  /// It is written before the applier gets to any later job.
  func writeDowngradeMarker() {
    saveInBackground { [dataDirectory] in
      try DowngradeMarker.write(in: Self.snapshotFolder(in: dataDirectory))
    }
  }

  /// Replaces the keyspace with the snapshot, and then resets the log.
  func install(_ snapshot: ReceivedSnapshot, completion: @escaping @Sendable () -> Void) {
    applier.submit(
      .install(path: snapshot.path, snapshot.descriptor) { [logWriter] in
        Failpoints.reach(.snapshotBeforeReset)
        logWriter.submit(.reset(snapshot.descriptor.position, completion: completion))
      })
  }

  /// Writes a file that the member can do without, on the apply thread, so that no heartbeat waits for the disk.
  private func saveInBackground(_ write: @escaping @Sendable () throws -> Void) {
    applier.submit(
      .run { [logger] in
        do {
          try write()
        } catch {
          logger.warning("failed to save membership state", metadata: ["error": "\(error)"])
        }
      })
  }
}
