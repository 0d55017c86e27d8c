internal import FailureDetection
internal import Host
internal import KubeObject
internal import Logging
internal import MetricTypes
internal import Synchronization

/// Pings the other API servers of the cluster, and feeds `Withdrawal`, `EndpointRemovals` and `OwnEntry`.
final class ServerMonitor: ServerExtension {
  typealias Server = KubernetesEndpoints.Server

  private struct State {
    var group: (others: [Server], monitor: PeerMonitor)?
    var withdrawal = Withdrawal()
    var removals = EndpointRemovals()
    var own = OwnEntry()
  }

  private let context: ServerContext
  private let fitness: FitnessMonitor
  private let watches: OpenWatches
  /// Invariant: the peers of the group's monitor are its `others`, in their order.
  private let state = Mutex(State())
  /// They are carried out by `run`, because the thread of the pings must not wait for the log.
  private let outputs = AsyncStream<Withdrawal.Output>.makeStream()
  /// Yields while `removals` has work. For one consumer, as the next two.
  let failures = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  /// Yields each time that this server steps aside.
  let withdrawals = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  /// Yields when this server is to drain its connections.
  let drains = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

  init(_ context: ServerContext, fitness: FitnessMonitor, watches: OpenWatches) {
    self.context = context
    self.fitness = fitness
    self.watches = watches
    context.health.add(HealthChecks.Check("fitness", .readiness) { watches.refusal })
  }

  /// Takes all servers' entries, and starts to ping the others if one is new. One that has left is pinged until then,
  /// because its entry goes before its connections are cut.
  func include(_ entries: [ServerEntry], own: Server) {
    let others = entries.map(\.server).filter { $0.port != nil && $0 != own }
    let known = state.withLock { state in
      state.removals.record(entries, own: own)
      return state.group?.others ?? []
    }
    guard !others.allSatisfy(known.contains) else { return }
    // Servers with this one's address are on its machine, which may not have that address itself.
    let local = ["0.0.0.0", "::"].contains(context.options.host) ? "127.0.0.1" : context.options.host
    let peers = others.map {
      PeerMonitor.Peer(host: $0.address == own.address ? local : $0.address.text, port: $0.port ?? 0)
    }
    var settings = PeerLiveness.Settings(isUrgent: true)
    settings.savesPings = true
    // This server's own fitness is the witness.
    settings.needsWitness = false
    let monitor = PeerMonitor(peers, settings: settings) { [weak self] in self?.observe() }
    state.withLock { $0.group = (others, monitor) }
  }

  func removals(among entries: [ServerEntry]) -> [EndpointRemovals.Removal] {
    state.withLock { $0.removals.due(among: entries, at: Clocks.uptime) }
  }

  func recordOwnDeletion() { state.withLock { $0.own.recordDeletion() } }

  func givesUpLease(of entry: ServerEntry?) -> Bool {
    state.withLock { $0.own.record(entry, isAside: $0.withdrawal.isAside) }
  }

  var mayJoin: Bool {
    let condition = fitness.condition
    return state.withLock { $0.withdrawal.mayJoin(condition, isAlone: $0.removals.isAlone) }
  }

  func run() async {
    for await output in outputs.stream {
      switch output {
      case .stepAside:
        context.logger.warning("this server is unfit and another is healthy, so it ends its watches")
        watches.refuse(because: "this API server is not in sync with the store; use another")
        withdrawals.continuation.yield()
      case .drain: drains.continuation.yield()
      case .resume:
        context.logger.notice("this server serves watches again")
        watches.resume()
      }
    }
  }

  private func observe() {
    guard let (others, monitor) = state.withLock({ $0.group }) else { return }
    let (condition, verdicts, health) = (fitness.condition, monitor.verdicts, monitor.longestHealth)
    // A member that withdraws has waited already.
    let delay = fitness.isStoreWithdrawn ? .zero : monitor.ownDrainDelay
    let (decided, hasRemovals) = state.withLock { state in
      let now = Clocks.uptime
      state.removals.observe(zip(others, verdicts), isFit: condition == .fit, at: now)
      let seen = Withdrawal.Observation(
        condition: condition, othersHealth: health, isAlone: state.removals.isAlone, drainDelay: delay)
      return (state.withdrawal.observe(seen, at: now), !state.removals.due(at: now).isEmpty)
    }
    for output in decided { outputs.continuation.yield(output) }
    if hasRemovals { failures.continuation.yield() }
  }

  func writeMetrics(into text: inout MetricText) {
    let name = "tern_apiserver_failure_timeout_seconds"
    text.family(name, .gauge, "Silence after which another API server is taken out of the endpoints.")
    guard let group = state.withLock({ $0.group }) else { return }
    let failed = group.monitor.failed
    for (index, server) in group.others.enumerated() where !failed.contains(index) {
      guard let timeout = group.monitor.timeout(of: index) else { continue }
      text.sample(name, "endpoint=\"\(server.endpoint)\"", timeout / .seconds(1))
    }
  }
}
