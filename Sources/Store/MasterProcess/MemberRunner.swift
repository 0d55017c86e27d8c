import EtcdServer
import Failpoints
import FailureDetection
import Glibc
import Host
import Keyspace
import Logging
import Member
import MemberTable
import MetricTypes
import NIOCore
import NIOPosix
import Raft
import Sockets
import StoreConfiguration
import TLS

/// Runs one member until the task is cancelled. Then it transfers leadership, stops serving, closes its store
/// and returns. Throws if the member cannot start; the caller holds the lock on its data directory. After a
/// fatal error it exits the process at once, since no further response may be sent.
func runMember(
  _ launch: MemberLaunch, server serving: EtcdServerConfiguration, peerTLS: PeerTLS?, knownCorruption: String?
) async throws {
  let (configuration, own, logger) = (launch.configuration, launch.member, launch.logger)
  let registry = MetricsRegistry()
  let snapshots = SnapshotVerifier()
  let leaving = AsyncStream<Void>.makeStream()
  let member: Member
  do {
    var options = Member.Options(
      configuration: configuration, member: own, dataDirectory: launch.directory, logger: logger,
      // The seed must differ at each start, and grow from one start to the next.
      seed: Clocks.realtimeNanoseconds(), diskTiming: diskTiming(registry),
      knownCorruption: knownCorruption, forcesNewCluster: launch.forcesNewCluster,
      inspectSnapshot: { try snapshots.inspect($0) },
      onFatal: { error in
        logger.critical("stopped: \(error)")
        // As with etcd, a removal is no failure: a supervisor must not restart the member.
        _exit(error is RemovedMember ? 0 : ExitStatus.failure.rawValue)
      })
    options.onLeaving = { leaving.continuation.finish() }
    member = try await Member.start(options, on: ProcessPlatform(peerTLS: peerTLS, logger: logger))
  } catch let error as IOError {
    throw ListenError(error, role: "peer", address: list(own.listenPeerURLs))
  }
  member.metrics.register(in: registry)
  ArchiveMetrics.register(member.keyspace, in: registry)
  registry.register("tern_log_size_in_bytes", "Total size of the WAL segments on disk.", .gauge) {
    "\(member.logSizeOnDisk)"
  }
  registry.register(
    "tern_checkpoint_lacks_space", "1 while checkpoints are waiting for disk space.", .gauge
  ) { member.lacksSpace ? "1" : "0" }
  observeCertificates(client: serving.clients.compactMap(\.tls).first, peer: peerTLS?.server, in: registry)
  let scheduler = configuration.snapshots.map {
    SnapshotScheduler(
      $0, member: member, initialClusterID: configuration.clusterID, registry: registry, logger: logger)
  }
  let group = MultiThreadedEventLoopGroup(numberOfThreads: clientLoops)
  group.joinHeartbeat()
  for loop in group.makeIterator() { loop.execute { SignalStack.install() } }
  let server: EtcdServer
  do {
    server = try await EtcdServer.start(
      member: member, configuration: serving, group: group, logger: logger,
      registry: registry)
  } catch {
    snapshots.cancel()
    await member.stop()
    throw error
  }
  let pings = await PingResponder.start(on: server.clientAddresses, logger: logger)
  Failpoints.reach(.startServing)
  logger.notice(
    "serving",
    metadata: [
      "client": "\(list(own.listenClientURLs))", "peer": "\(list(own.listenPeerURLs))",
      "metrics": "\(list(own.listenMetricsURLs))",
    ])
  let scheduling = Task { await scheduler?.run() }
  let defragmenter = DefragmentationScheduler(
    configuration: configuration.defragmentation, member: member, eventLoop: group.next(), logger: logger)
  let defragmenting = Task { await defragmenter.run() }
  if launch.waitsForLeader { await announceReadiness(of: member, own, logger) }
  if !Task.isCancelled { ServiceManager.notify(.ready, logger: logger) }
  for await _ in leaving.stream {}
  // A cancelled task's awaits would end at once where they look at it; the way down must not.
  await Task.detached {
    Failpoints.reach(.stopBegun)
    ServiceManager.notify(.stopping, logger: logger)
    scheduling.cancel()
    defragmenting.cancel()
    member.keyspace.store.cancelDefragmentation()
    snapshots.cancel()
    // The only voter has no successor to wait for.
    if member.status.members.count(where: { !$0.isLearner }) > 1 {
      await member.handOver(timeout: .seconds(3))
    }
    Failpoints.reach(.stopHandedOver)
    await server.stop(grace: .seconds(5))
    await pings.stop()
    Failpoints.reach(.stopDrained)
  }.value
  // A member that is being removed serves no client, but its vote may be needed until it ends with `RemovedMember`.
  while !Task.isCancelled {
    try? await Task.sleep(for: .seconds(3600))
  }
  await Task.detached {
    await scheduling.value
    await defragmenting.value
    await member.stop()
    try? await group.shutdownGracefully()
  }.value
}

/// Logs the words that test frameworks and containers wait for. As in etcd, the member has caught up by then, and
/// has published its client URLs. The second wait is bounded, because the oldest formats have no member table.
private func announceReadiness(of member: Member, _ own: MemberConfiguration, _ logger: Logger) async {
  var deadline = ContinuousClock.now + .seconds(3)
  while !Task.isCancelled {
    let record = member.keyspace.system.members.member(holding: member.identity.memberID.rawValue)
    if !member.hasCaughtUp {
      deadline = .now + .seconds(3)
    } else if record?.clientURLs == own.clientURLs.map(\.description) || .now >= deadline {
      return logger.info("ready to serve client requests")
    }
    try? await Task.sleep(for: .milliseconds(20))
  }
}

private func list(_ urls: [MemberURL]) -> String {
  urls.map { $0.usesTLS ? "\($0)" : "\($0.address)" }.joined(separator: ",")
}

/// One for each two processors, as each has about as much to do as the consensus loop, apply and log beside
/// it.
private var clientLoops: Int { max(1, min(8, System.coreCount / 2)) }

private func observeCertificates(client: ServerTLS?, peer: ServerTLS?, in registry: MetricsRegistry) {
  registry.register(
    "tern_tls_certificate_expiry_timestamp_seconds", "When a listener's certificate expires.", .gauge
  ) {
    [("client", client), ("peer", peer)].compactMap { listener, tls in
      tls?.certificateExpiry.map { ("listener=\"\(listener)\"", "\($0)") }
    }
  }
}

/// The disk's times as `/metrics` shows them, under etcd's names.
private func diskTiming(_ registry: MetricsRegistry) -> DiskTiming {
  let syncs = registry.histogram(
    "etcd_disk_wal_fsync_duration_seconds", "Latency of writing and syncing one WAL batch.")
  let checkpoints = registry.histogram(
    "etcd_disk_backend_commit_duration_seconds", "Latency of keyspace checkpoints.")
  return DiskTiming(
    synced: { syncs.record(nanoseconds: UInt64(clamping: $0.nanoseconds)) },
    checkpointed: { checkpoints.record(nanoseconds: UInt64(clamping: $0.nanoseconds)) })
}
