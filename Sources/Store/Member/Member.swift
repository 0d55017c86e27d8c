internal import Failpoints
internal import Host
package import Keyspace
package import Logging
package import NIOCore
package import Raft
package import StoreConfiguration
internal import Synchronization
internal import WriteAheadLog

/// One member of the store: its log, its keyspace and Raft, on which the services are built.
///
/// Its threads are the consensus loop (with the peers' connections), the log writer, the apply thread and the
/// checkpointer. ARCHITECTURE.md draws how a write passes through them.
package final class Member: Sendable {
  package struct Options: Sendable {
    package var configuration: ClusterConfiguration
    package var member: MemberConfiguration
    package var dataDirectory: String
    package var logger: Logger
    /// Must differ at each start. The caller draws it from the clock.
    package var seed: UInt64
    package var diskTiming: DiskTiming
    /// The corruption that an earlier check of the directory found, if any.
    package var knownCorruption: String?
    /// See `ForcedCluster`.
    package var forcesNewCluster: Bool
    /// Below `.v2`, the member announces and speaks only what the previous release did.
    package var maxLevel = FeatureLevel.latest
    package var tuning = Tuning()
    /// Called on the event loop when the member applies its own removal. It gets the log for about another second,
    /// in which it should finish its clients' requests, and then ends with `RemovedMember`.
    package var onLeaving: @Sendable () -> Void = {}
    /// For snapshots that peers send.
    package var inspectSnapshot: SnapshotInspection
    /// Called once, on any thread, after an error from which the member cannot safely continue. The process
    /// must exit without sending another response.
    package var onFatal: @Sendable (any Error) -> Void

    package init(
      configuration: ClusterConfiguration, member: MemberConfiguration, dataDirectory: String, logger: Logger,
      seed: UInt64, diskTiming: DiskTiming = DiskTiming(), knownCorruption: String? = nil,
      forcesNewCluster: Bool = false,
      inspectSnapshot: @escaping SnapshotInspection = DataCheck.inspect(snapshot:),
      onFatal: @escaping @Sendable (any Error) -> Void
    ) {
      self.configuration = configuration
      self.member = member
      self.dataDirectory = dataDirectory
      self.logger = logger
      self.seed = seed
      self.diskTiming = diskTiming
      self.knownCorruption = knownCorruption
      self.forcesNewCluster = forcesNewCluster
      self.inspectSnapshot = inspectSnapshot
      self.onFatal = onFatal
    }
  }

  let name: String
  let ownID: OwnID
  package let keyspace: Keyspace
  private let log: WriteAheadLog
  let loop: ConsensusLoop
  private let platform: any Platform
  private let loader: EntryLoader
  private let logWriter: LogWriter
  private let applier: Applier
  let checkpointer: any Checkpointer
  private let check: KeyspaceCheck
  package let metrics = MemberMetrics()
  let feeds: WatchFeeds
  private let monitor: ClusterMonitor
  let logger: Logger
  let startTime = Clocks.realtimeNanoseconds()
  private let waitsForSpace = SharedFlag()
  private let mailboxReference = Reference<Mailbox>()
  private let applierReference = Reference<Applier>()

  /// Opens the data directory and starts the member. On return it listens for its peers and accepts requests,
  /// which wait until there is a leader. With corrupt data it returns only when enough peers have confirmed
  /// that they have the data, or the task is cancelled.
  package static func start(
    _ options: Options, on platform: any Platform = ProcessPlatform()
  ) async throws -> Member {
    try ForcedCluster.prepare(options, on: platform)
    let member: Member
    do {
      member = try Member(options, on: platform)
    } catch let corruption as PendingQuarantine {
      let inquiry = PeerInquiry(options, corruption, on: platform)
      guard await inquiry.end() else {
        await platform.shutDown()
        throw CancellationError()
      }
      member = try Member(options, on: platform, quarantining: corruption)
    }
    try await platform.eventLoop.flatSubmit { member.startPeers() }.get()
    Failpoints.reach(.startPeersListening)
    return member
  }

  /// Opens the data directory. Call `startPeers` next. If this throws `PendingQuarantine`, call it again with
  /// that error once a `PeerInquiry` has found that the peers have the data.
  package init(
    _ options: Options, on platform: any Platform, quarantining corruption: PendingQuarantine? = nil
  ) throws {
    self.platform = platform
    let configuration = options.configuration
    let (dataIdentity, opened) = try OpenedData.openOrQuarantine(
      options, on: platform, quarantining: corruption)
    Failpoints.reach(.startDataOpened)
    name = options.member.name
    ownID = OwnID(dataIdentity.memberID, cluster: dataIdentity.clusterID)
    logger = options.logger
    keyspace = opened.keyspace
    log = opened.log
    feeds = WatchFeeds(
      revision: opened.keyspace.position.revision, compactRevision: opened.keyspace.position.compactRevision,
      limit: options.tuning.watchFeedBytes, metrics: metrics)

    let snapshotFolder = MemberParts.snapshotFolder(in: options.dataDirectory)
    try DurableFile.createDirectory(snapshotFolder)
    let hasDowngradeMarker = DowngradeMarker.prepare(
      in: snapshotFolder, isDowngrading: opened.keyspace.system.isDowngrading, logger: options.logger)
    let fatal = OnceFatal { error in
      guard Quarantine.isCorruption(error) else { return options.onFatal(error) }
      // A check would find nothing wrong with a log that has lost its end.
      if options.quarantinesCorruptData || error is LostEntries || error is Divergence {
        Quarantine.note("\(error)", in: options.dataDirectory, options.logger)
      } else {
        Suspicion.write("\(error)", in: options.dataDirectory)
      }
      options.onFatal(options.explained(error))
    }
    opened.keyspace.store.onCorruption(fatal.call)
    check = KeyspaceCheck(
      opened.keyspace.store, isDone: opened.isChecked, interval: configuration.checkInterval,
      platform: platform, logger: options.logger)
    let pending = PendingProposals()
    let (reference, applierReference) = (mailboxReference, applierReference)
    let logLacksSpace = SharedFlag()
    logWriter = LogWriter(
      log: opened.log, hardState: opened.restored.hardState, timing: options.diskTiming,
      logger: options.logger, platform: platform,
      onSpaceChange: {
        logLacksSpace.set(to: $0)
        reference.object?.post(.spaceChanged)
      },
      onDurable: { reference.object?.post(.durable($0)) }, onFailure: fatal.call)
    checkpointer = platform.makeCheckpointer(
      Checkpointing(
        keyspace: opened.keyspace,
        membership: {
          applierReference.object?.appliedMembership.withLock { $0.membership } ?? opened.membership
        },
        tuning: options.tuning, timing: options.diskTiming, metrics: metrics,
        sinks: Checkpointing.Sinks(
          checkpointed: {
            reference.object?.post(.checkpointed(SnapshotDescriptor(position: $0, membership: $1)))
          }, failed: fatal.call,
          waitsForSpace: { [waitsForSpace, logger = options.logger] reason in
            waitsForSpace.set(to: reason != nil)
            reference.object?.post(.spaceChanged)
            if let reason {
              logger.error(
                """
                \(reason). Until space is available, this member keeps changes in memory and stops \
                applying entries when that buffer is full
                """)
            } else {
              logger.notice("disk space available; checkpoints resumed")
            }
          }, blocksApply: { reference.object?.post(.applyBlocked($0)) })))
    let checkpointer = checkpointer
    applier = Applier(
      keyspace: opened.keyspace, myself: ownID, membership: opened.membership, pending: pending,
      feeds: feeds, platform: platform,
      sinks: Applier.Sinks(
        applied: { [metrics] in
          metrics.record($0.leaseChanges)
          reference.object?.post(.applied($0))
        },
        release: { reference.object?.release(proposals: $0, bytes: $1) },
        checkpointWanted: { checkpointer.want() },
        awaitCapacity: { checkpointer.awaitCapacity() },
        whilePaused: { try checkpointer.whilePaused($0) },
        failed: fatal.call))
    applierReference.set(applier)
    loader = EntryLoader(log: opened.log, platform: platform, onFailure: fatal.call)
    monitor = ClusterMonitor(
      configuration: configuration, keyspace: opened.keyspace, platform: platform, logger: options.logger)
    let parts = MemberParts(
      dataDirectory: options.dataDirectory, keyspace: opened.keyspace, metrics: metrics, ownID: ownID,
      logger: options.logger, logWriter: logWriter, applier: applier, pending: pending, loader: loader,
      platform: platform,
      callbacks: MemberParts.Callbacks(
        inspectSnapshot: options.inspectSnapshot, logSize: { [log = opened.log] in log.sizeInUse },
        lacksSpace: { [waitsForSpace] in waitsForSpace.isSet || logLacksSpace.isSet },
        onLeaving: options.onLeaving, onFatal: fatal.call))
    loop = ConsensusLoop(
      MemberSettings(
        configuration: configuration, member: options.member, maxLevel: options.maxLevel,
        tuning: options.tuning,
        seed: options.seed),
      parts,
      MemberParts.Start(
        identity: dataIdentity, restored: opened.restored,
        cachedTable: TableCopy.read(in: options.dataDirectory),
        hasDowngradeMarker: hasDowngradeMarker),
      sender: platform.makeSnapshotSender(
        SnapshotSource(
          keyspace: opened.keyspace, chunkBytes: configuration.limits.snapshotChunkBytes,
          logger: options.logger)),
      monitor: monitor)
    reference.set(loop.mailbox)
  }

  /// Listens for the peers and calls them; on the platform's event loop.
  package func startPeers() -> EventLoopFuture<Void> {
    loop.startPeers()
  }

  /// Ends everything, with a last checkpoint. Nothing may be submitted any more.
  package func stop() async {
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      loop.eventLoop.execute {
        self.stopLoop()
        // Joining blocks, and the pool may be busy with a snapshot for long.
        PosixThread(name: "stop").start {
          self.stopWorkers()
          continuation.resume()
        }
      }
    }
    await platform.shutDown()
  }

  /// The first step of `stop`; on the event loop.
  package func stopLoop() {
    loop.stop()
    Failpoints.reach(.stopLoopEnded)
  }

  /// The second step of `stop`. It waits for each worker before it stops those that the worker gives jobs to.
  package func stopWorkers() {
    monitor.join()
    checkpointer.endWaiting()
    applier.stop()
    check.stop()
    checkpointer.stop()
    Failpoints.reach(.stopCheckpointed)
    logWriter.stop()
    loader.stop()
    do throws(LogError) {
      try log.close()
      Failpoints.reach(.stopLogClosed)
    } catch {
      logger.error("failed to close the WAL", metadata: ["error": "\(error)"])
    }
  }

  /// Releases all parts without shutting them down, as a crash does, for platforms that outlive their
  /// members. Call it on the platform's event loop.
  package func abandon() {
    mailboxReference.set(nil)
    applierReference.set(nil)
    loop.stop(isCrash: true)
    feeds.removeAll()
  }

  /// Whether enough peers know its data directory; on the event loop.
  package var mayVote: Bool { loop.core != nil }

  /// The membership that is in force in Raft, or nil while the member may not vote; on the event loop.
  package var membership: Membership? { loop.core?.read { $0.membership } }

  /// The log's first and last index and the terms of its entries, for who checks them; on the event loop. Not
  /// called while the member may not vote yet.
  package func inspectLog(_ body: (LogIndex, LogIndex, (LogIndex) -> Term?) -> Void) {
    guard let raft = loop.core?.raft else { return }
    body(raft.firstIndex, raft.lastIndex) { raft.term(at: $0) }
  }

  /// For tests that check the limits; on the event loop.
  package var queueSizes: [QueueSize] {
    let raft: [QueueSize] = loop.core?.read { $0.queueSizes } ?? []
    return raft + [loop.mailbox.size, loop.feed.size, feeds.size]
  }

  /// The bytes of memory that Raft's cached entries take; on the event loop.
  package var cachedEntryBytes: Int { loop.core?.read { $0.cachedBytes } ?? 0 }

  /// Whether checkpoints are waiting for disk space.
  package var lacksSpace: Bool { waitsForSpace.isSet }

  package var logSizeOnDisk: Int { log.sizeOnDisk }

  package var eventLoop: any EventLoop { platform.eventLoop }
}

/// A late-bound reference to a part, for the parts that are created before it. It is nil until it is set, and
/// after `abandon`.
private final class Reference<Object: AnyObject & Sendable>: Sendable {
  private let box = Mutex<Object?>(nil)
  var object: Object? { box.withLock { $0 } }
  func set(_ object: Object?) { box.withLock { $0 = object } }
}

/// Passes the first fatal error on, and swallows those that follow from it.
private final class OnceFatal: Sendable {
  private let handler: Mutex<(@Sendable (any Error) -> Void)?>

  init(_ handler: @escaping @Sendable (any Error) -> Void) {
    self.handler = Mutex(handler)
  }

  var call: @Sendable (any Error) -> Void {
    { error in
      let handler = self.handler.withLock { handler in
        defer { handler = nil }
        return handler
      }
      handler?(error)
    }
  }
}
