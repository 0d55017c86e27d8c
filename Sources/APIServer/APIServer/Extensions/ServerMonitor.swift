internal import FailureDetection
internal import KubeObject
internal import Logging
internal import Metrics
internal import Synchronization

/// Pings the API servers of the cluster, and tells which of the others have failed.
///
/// This server is among them. So it is its own witness when it finds another silent, and it fails by the same rule
/// as in the eyes of its clients: when it has been unfit for a second while another is healthy. It then *steps aside*:
/// it is not ready, and serves no watches. Servers that are all unfit go on, so that clients see the cause.
final class ServerMonitor: ServerExtension {
  typealias Server = KubernetesEndpoints.Server

  private struct Group {
    /// This server follows them in `monitor`.
    var others: [Server]
    var monitor: PeerMonitor
  }

  /// A server that has stepped aside returns when it has been fit for this long.
  private static let recoveryTime = Duration.milliseconds(500)

  private let context: ServerContext
  private let fitness: FitnessMonitor
  private let watches: OpenWatches
  private let group = Mutex<Group?>(nil)
  /// Whether the store names no other server as an endpoint.
  private let isAlone = Atomic(false)
  private let changes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  /// Yields another server once each time that it fails. For one consumer.
  let failures = AsyncStream<Server>.makeStream(bufferingPolicy: .bufferingNewest(16))
  /// Yields each time that this server steps aside. For one consumer.
  let withdrawals = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

  init(_ context: ServerContext, fitness: FitnessMonitor, watches: OpenWatches) {
    self.context = context
    self.fitness = fitness
    self.watches = watches
    context.health.add(HealthChecks.Check("fitness", .readiness) { watches.refusal })
  }

  /// Takes the other servers' entries, and starts to ping them if one is new. One that has left is pinged until then,
  /// because its lease may have expired before it is found to have failed.
  func include(_ entries: [ServerEntry]) {
    isAlone.store(entries.allSatisfy(\.hasFailed), ordering: .relaxed)
    let others = entries.map(\.server).filter { $0.port != nil }
    let known = group.withLock { $0?.others ?? [] }
    guard !others.allSatisfy(known.contains) else { return }
    let host = context.options.host
    let own = PeerMonitor.Peer(
      host: ["0.0.0.0", "::"].contains(host) ? "127.0.0.1" : host, port: context.options.port)
    // Servers with this one's address are on its machine, which may not have that address itself.
    let advertised = IPAddress(context.options.advertisedAddress)
    let peers = others.map {
      PeerMonitor.Peer(host: $0.address == advertised ? own.host : $0.address.text, port: $0.port ?? own.port)
    }
    var settings = PeerLiveness.Settings(isUrgent: true)
    settings.savesPings = true
    let monitor = PeerMonitor(peers + [own], settings: settings)
    monitor.addObserver { [failures = failures.continuation, changes = changes.continuation] change in
      if case .failed(let index) = change, index < others.count { failures.yield(others[index]) }
      changes.yield()
    }
    group.withLock { $0 = Group(others: others, monitor: monitor) }
    changes.continuation.yield()
  }

  func hasFailed(_ server: Server) -> Bool {
    guard let group = group.withLock({ $0 }), let index = group.others.firstIndex(of: server) else {
      return false
    }
    return group.monitor.failed.contains(index)
  }

  /// Whether this server may put itself into the endpoints. An unfit server is better than none.
  var mayJoin: Bool {
    isAlone.load(ordering: .relaxed) || (fitness.verdict == .fit && watches.refusal == nil)
  }

  func run() async {
    var unfitAt: ContinuousClock.Instant?
    for await _ in changes.stream {
      // While it counts as failed, its fitness and the others' entries change without an event.
      while !Task.isCancelled {
        let hasFailed = group.withLock { $0 }.map { $0.monitor.failed.contains($0.others.count) } ?? false
        if fitness.verdict != .fit { unfitAt = .now }
        // A firewall that drops this server's pings of itself must not make it step aside.
        let isUnfit = unfitAt.map { .now - $0 < Self.recoveryTime } ?? false
        setAside(hasFailed && isUnfit && !isAlone.load(ordering: .relaxed))
        guard hasFailed else { break }
        try? await Task.sleep(for: .milliseconds(100))
      }
    }
  }

  private func setAside(_ isAside: Bool) {
    guard isAside != (watches.refusal != nil) else { return }
    if isAside {
      context.logger.warning("this server is unfit and another is healthy, so it ends its watches")
      watches.refuse(because: "this API server is not in sync with the store; use another")
      withdrawals.continuation.yield()
    } else {
      context.logger.notice("this server serves watches again")
      watches.resume()
    }
  }

  func writeMetrics(into text: inout MetricText) {
    let name = "tern_apiserver_failure_timeout_seconds"
    text.family(name, .gauge, "Silence after which another API server is taken out of the endpoints.")
    guard let group = group.withLock({ $0 }) else { return }
    let failed = group.monitor.failed
    for (index, server) in group.others.enumerated() where !failed.contains(index) {
      guard let timeout = group.monitor.timeout(of: index) else { continue }
      text.sample(name, "endpoint=\"\(server.endpoint)\"", timeout / .seconds(1))
    }
  }
}
