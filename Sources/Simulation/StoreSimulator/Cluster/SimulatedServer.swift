internal import Bytes
internal import EtcdServer
internal import HTTP2
internal import Member
internal import MetricTypes
internal import NIOCore
internal import NIOPosix
internal import StoreAuthentication
internal import StoreAuthorization
internal import StoreConfiguration

/// The real etcd services of one life of a member, with the simulation's time and randomness, and without threads.
final class SimulatedServer {
  let services: Services
  let registry = MetricsRegistry()
  private let innerCalls = Unchecked(InnerCalls())

  init(_ host: SimulatedMember, _ member: Member, _ options: Member.Options, random: SplitMix64) {
    let pool = Pool(host.process, random: random)
    var limits = ServiceLimits()
    limits.allow(forElectionTimeout: options.configuration.timing.electionTimeout)
    // Leases must be short enough to expire often, also during an election.
    limits.minLeaseTTL = 1
    limits.progressInterval = .seconds(1)
    limits.watchBufferBytes = host.world.options.watchBufferBytes
    if host.hasSmallWatchLimits {
      limits.maxWatchFragmentBytes = CrowdedStream.fragmentBytes
      limits.watchResponseBytes = CrowdedStream.responseBytes
    }
    var majorFaults: (@Sendable () -> Int)?
    if host.world.options.faults.contains(.coldCache) {
      majorFaults = { Int(pool.process.world.now / 500_000_000) }
    }
    member.metrics.register(in: registry)
    var authentication = StoreAuthenticator.Options()
    authentication.passwords = PlainPasswords()
    authentication.tokenTTL = .seconds(20)
    authentication.now = { Int64(pool.process.world.now / 1_000_000_000) }
    authentication.randomBytes = { count in (0..<count).map { _ in UInt8(pool.random.below(256)) } }
    services = Services(
      member: member, loops: member.eventLoop, limits: limits, logger: options.logger,
      pools: WorkerPools(all: pool, majorFaults: majorFaults), registry: registry,
      authenticator: StoreAuthenticator(authentication),
      onInnerCall: { [innerCalls] in
        innerCalls.value.open = innerCalls.value.open.filter { !$0.isEnded } + [$0]
      })
    _ = services.start()
  }

  /// Lets go of the member, which the metrics and unfinished calls hold.
  func end() {
    registry.removeAll()
    for call in exchange(&innerCalls.value.open, with: []) { call.cancel() }
  }

  private final class InnerCalls {
    var open: [InProcessCall] = []
  }

  private final class Pool: BlockingPool, @unchecked Sendable {
    // Unchecked: used by the simulation's one thread.
    let process: SimulatedProcess
    var random: SplitMix64
    private let life: Int

    init(_ process: SimulatedProcess, random: SplitMix64) {
      self.process = process
      self.random = random
      life = process.life
    }

    func submit(_ work: @escaping @Sendable (NIOThreadPool.WorkItemState) -> Void) {
      // Now and then the disk is slow, or the threads are busy.
      let delay =
        process.pace.duration(of: .request, &random)
        + (random.chance(0.1) ? random.next() % 2_000_000_000 : 0)
      process.finish(.request, after: delay, life: life) { work(.active) }
    }
  }

  /// bcrypt would take longer than all the rest of a run.
  private struct PlainPasswords: PasswordHasher {
    func hash(_ password: Secret) throws(PasswordError) -> Secret { password }
    func verify(_ password: Secret, against hash: Secret) -> Bool { password == hash }
  }
}
