package import FailureDetection
internal import HTTP
internal import Host
internal import NIOCore
internal import Synchronization
internal import TLS
internal import Timing

/// Observing the servers, and carrying out the verdicts of `ServerPool`.
extension LoadBalancer {
  private static let probeInterval = Duration.seconds(1)

  /// Pings each server and asks it whether it is ready, again and again, until the task is cancelled.
  /// - changed: hears of each server that falls silent or comes back.
  package func probe(
    bounds: FailureDetector.Bounds = FailureDetector.Bounds(),
    changed: @escaping @Sendable (Server, _ isReady: Bool) -> Void
  ) async {
    // Whom the certificate names doesn't matter here: nothing is told to the server, and little is believed.
    guard let tls = try? TLSClientContext(trust: .anyone) else { return }
    var options = WebClient.Options(tls: tls)
    options.connectTimeout = TimeAmount(ReadinessProbe.timeouts.initial)
    let client = WebClient(group: group, options: options)
    while !Task.isCancelled {
      await probe(state.withLock { $0.pool.inUse }, client, bounds: bounds, changed: changed)
    }
    client.close()
  }

  /// Returns when other servers are in use.
  private func probe(
    _ indices: [Int], _ client: WebClient, bounds: FailureDetector.Bounds,
    changed: @escaping @Sendable (Server, _ isReady: Bool) -> Void
  ) async {
    var settings = PeerLiveness.Settings(isUrgent: true)
    settings.bounds = bounds
    let monitor = PeerMonitor(
      indices.map(server).map { .init(host: $0.host, port: $0.port) }, settings: settings)
    state.withLock { state in
      state.pings = (monitor, indices)
      state.pool.restartPings(cut: bounds.cut)
    }
    let observer = monitor.observeVerdicts { peer, verdict in
      self.update(indices[peer], changed) { $0.pinged(indices[peer], verdict) }
    }
    defer {
      monitor.removeObserver(observer)
      state.withLock { $0.pings = nil }
    }
    // Each server has its own task, so that a silent one delays no other's probes.
    await withTaskGroup(of: Void.self) { tasks in
      for (peer, index) in indices.enumerated() {
        tasks.addTask {
          var probe = ReadinessProbe(self.server(index), client: client)
          while !Task.isCancelled {
            let health = await probe.run(respondsToPings: monitor.responding.contains(peer))
            guard !Task.isCancelled else { return }
            self.state.withLock { $0.readsProxyHeader[index] = probe.readsProxyHeader }
            // A firewall may have begun to drop the pings.
            if health == .ready || health == .notReady { monitor.recordProgress(of: peer) }
            self.update(index, changed) { $0.probed(index, health) }
            await Task.nextRound(of: Self.probeInterval)
          }
        }
      }
      while !Task.isCancelled, state.withLock({ $0.pool.inUse }) == indices {
        await Task.nextRound(of: Self.probeInterval)
      }
      tasks.cancelAll()
    }
  }

  func recordProgress(of index: Int) {
    let pings = state.withLock { state in
      state.pool.progressed(index, at: .now())
      return state.monitor(of: index)
    }
    if let pings { pings.monitor.recordProgress(of: pings.peer) }
  }

  /// Applies news of a server to the pool.
  private func update(
    _ index: Int, _ changed: (Server, _ isReady: Bool) -> Void, record: (inout ServerPool) -> Void
  ) {
    let (wasHealthy, isHealthy) = state.withLock { state in
      let wasHealthy = state.pool.isHealthy(index)
      record(&state.pool)
      return (wasHealthy, state.pool.isHealthy(index))
    }
    if enforceVerdict(on: index), state.withLock({ $0.draining.insert(index).inserted }) {
      Task {
        await drain(server: index) { _ in enforceVerdict(on: index) }
        _ = state.withLock { $0.draining.remove(index) }
      }
    }
    if wasHealthy != isHealthy { changed(server(index), isHealthy) }
  }

  /// Returns whether the server has connections that are to be drained.
  private func enforceVerdict(on index: Int) -> Bool {
    let (verdict, upstreams) = state.withLock { state -> (PeerVerdict, [Upstream]) in
      let verdict = state.pool.judge(index, at: .now())
      guard verdict != .use else { return (verdict, []) }
      state.evictions[index, default: 0] += 1
      return (verdict, Array(state.connections[index, default: [:]].values))
    }
    for upstream in upstreams {
      upstream.channel.eventLoop.execute { self.leave(upstream.channel, index, cuts: verdict == .cut) }
    }
    return verdict == .drain && !upstreams.isEmpty
  }

  /// On the connection's loop, where its stage cannot change.
  private func leave(_ upstream: any Channel, _ index: Int, cuts: Bool) {
    switch state.withLock({ $0.connections[index]?[ObjectIdentifier(upstream)]?.stage }) {
    case nil: break
    case .connecting: upstream.close(promise: nil)
    case .greeting(_, let redirect) where redirect(): break
    case .greeting(let client, _), .established(let client, _):
      if cuts { for channel in [client, upstream] { Self.reset(channel) } }
    }
  }
}
