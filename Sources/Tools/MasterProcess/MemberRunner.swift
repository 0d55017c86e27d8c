import Authentication
import Configuration
import EtcdServer
import Failpoints
import Glibc
import HTTP2
import Host
import Keyspace
import Logging
import Member
import Metrics
import NIOCore
import NIOPosix

/// Runs one member until the task is cancelled. Then it transfers leadership, stops serving, closes its store
/// and returns. Throws if the member cannot start; the caller holds the lock on its data directory. After a
/// fatal error it exits the process at once, since no further response may be sent.
func runMember(
  configuration: ClusterConfiguration, name: String, dataDirectory: String, knownCorruption: String?,
  forcesNewCluster: Bool,
  logger: Logger
) async throws {
  let own = try configuration.member(named: name)
  var serving = serverConfiguration(configuration, own)
  serving.authenticator = try Authenticator(configuration)
  let registry = MetricsRegistry()
  let snapshots = SnapshotVerifier()
  let member: Member
  do {
    member = try await Member.start(
      Member.Options(
        configuration: configuration, member: own, dataDirectory: dataDirectory, logger: logger,
        // The seed must differ at each start, and grow from one start to the next.
        seed: Clocks.realtimeNanoseconds(), diskTiming: diskTiming(registry),
        knownCorruption: knownCorruption, forcesNewCluster: forcesNewCluster,
        inspectSnapshot: { try snapshots.inspect($0) },
        onFatal: { error in
          logger.critical("stopped: \(error)")
          _exit(ExitStatus.failure.rawValue)
        }))
  } catch let error as IOError {
    throw ListenFailure(error, own)
  }
  registry.register("tern_log_size_in_bytes", "Total size of the WAL segments on disk.", .gauge) {
    "\(member.logSizeOnDisk)"
  }
  registry.register(
    "tern_checkpoint_lacks_space", "1 while checkpoints are waiting for disk space.", .gauge
  ) { member.lacksSpace ? "1" : "0" }
  let scheduler = configuration.snapshots.map {
    SnapshotScheduler($0, member: member, registry: registry, logger: logger)
  }
  let group = MultiThreadedEventLoopGroup(numberOfThreads: clientLoops)
  for loop in group.makeIterator() { loop.execute { SignalStack.install() } }
  let server: EtcdServer
  do {
    server = try await EtcdServer.start(
      member: member, configuration: serving, group: group, logger: logger,
      registry: registry)
  } catch {
    snapshots.cancel()
    await member.stop()
    throw ListenFailure(error, own)
  }
  Failpoints.reach(.startServing)
  logger.notice(
    "serving", metadata: ["client": "\(own.client)", "peer": "\(own.peer)", "metrics": "\(own.metrics)"])
  let scheduling = Task { await scheduler?.run() }
  while !Task.isCancelled {
    try? await Task.sleep(for: .seconds(3600))
  }
  // A cancelled task's awaits would end at once where they look at it; the way down must not.
  await Task.detached {
    Failpoints.reach(.stopBegun)
    scheduling.cancel()
    member.keyspace.store.cancelDefragmentation()
    snapshots.cancel()
    await member.handOver(timeout: .seconds(3))
    Failpoints.reach(.stopHandedOver)
    await server.stop(grace: .seconds(5))
    Failpoints.reach(.stopDrained)
    await scheduling.value
    await member.stop()
    try? await group.shutdownGracefully()
  }.value
}

/// One for each two processors, as each has about as much to do as the consensus loop, apply and log beside
/// it.
private var clientLoops: Int { max(1, min(8, System.coreCount / 2)) }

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

private func serverConfiguration(
  _ cluster: ClusterConfiguration, _ member: MemberConfiguration
) -> EtcdServerConfiguration {
  var configuration = EtcdServerConfiguration(
    client: .init(host: member.client.host, port: member.client.port),
    metrics: .init(host: member.metrics.host, port: member.metrics.port))
  let limits = cluster.limits
  configuration.limits.allow(forElectionTimeout: cluster.timing.electionTimeout)
  configuration.limits.maxRequestBytes = limits.maxRequestBytes
  configuration.limits.maxTxnOperations = limits.maxTransactionOperations
  configuration.limits.snapshotChunkBytes = limits.snapshotChunkBytes
  configuration.transport.maxConcurrentStreams = UInt32(clamping: limits.maxConcurrentStreams)
  configuration.transport.maxMessageBytes = limits.maxRequestBytes + (512 << 10)
  return configuration
}

/// An address that could not be listened on, with all that the member asked for: the system's error names
/// none.
private struct ListenFailure: Error, CustomStringConvertible {
  let description: String

  init(_ error: any Error, _ member: MemberConfiguration) {
    let reason = (error as? IOError).map { String(cString: strerror($0.errnoCode)) } ?? "\(error)"
    description = """
      cannot listen on one of client \(member.client), peer \(member.peer), metrics \(member.metrics): \
      \(reason). Find the process that uses the port with `ss -ltnp`, or change the addresses in \
      cluster.conf.
      """
  }
}
