package import EtcdClient
import HTTP2
import Host
import MemberHealth
import Sockets
import Synchronization

/// Polls all members of a store, and keeps a view of them. Each endpoint is asked in a task of its own, so one that
/// does not respond delays nothing else.
package final class StoreMonitor: Sendable {
  /// The member list is read in every so many rounds.
  private static let roundsPerList = 4
  private static let roundsSkippedUnwatched = 9
  /// Each attempt with a wrong password costs a member a bcrypt hash.
  private static let pauseAfterRefusal = Duration.seconds(5)

  private struct State {
    var model: StoreModel
    var view = StoreView()
    /// The endpoints whose poll is under way.
    var busy: Set<String> = []
  }

  private let access: StoreAccess
  private let metrics: [String: MetricsSource]
  private let interval: Duration
  private let timeoutSeconds: Int64
  /// The polls and the readers of the view share it. It is never held during I/O.
  private let state: Mutex<State>

  /// A member that does not respond within `timeoutSeconds` is shown as unreachable. One that refuses the
  /// monitor's calls is shown from its `metrics`, if it has any.
  package init(
    _ access: StoreAccess, metrics: [Endpoint: MetricsSource] = [:], interval: Duration = .milliseconds(500),
    timeoutSeconds: Int64 = 1
  ) {
    self.access = access
    self.metrics = Dictionary(metrics.map { ($0.key.description, $0.value) }) { first, _ in first }
    self.interval = interval
    self.timeoutSeconds = timeoutSeconds
    let seeds = Set(access.endpoints.map(\.description)).sorted()
    let usesTLS = access.endpoints.contains { $0.usesTLS ?? (access.tls != nil) }
    state = Mutex(State(model: StoreModel(seeds: seeds, requiresTLS: usesTLS)))
  }

  /// The newest view. Its `time` is 0 until the first round has ended.
  package var view: StoreView { state.withLock { $0.view } }

  /// What responds at each of the given endpoints, in their order. This does not wait for the end of a round.
  package var mastersAtEndpoints: [StoreView.Master] {
    state.withLock { state in access.endpoints.map { state.model.master(atSeed: $0.description) } }
  }

  /// Polls until the task is cancelled. Until `isWatched` holds, it polls only often enough for a coarse chart.
  /// For a cluster that is starting, `pauseUntilReady` gives a shorter pause, and the chart begins afterwards.
  package func run(isWatched: () -> Bool = { true }, pauseUntilReady: () -> Duration? = { nil }) async {
    var probes: [String: MemberSampler] = [:]
    await withDiscardingTaskGroup { polls in
      var round = 0
      while !Task.isCancelled {
        let (idle, wanted, hasList) = startRound()
        for (name, endpoint) in idle {
          let probe = probes[name] ?? MemberSampler(access.to([endpoint]), timeoutSeconds: timeoutSeconds)
          probes[name] = probe
          let listsMembers = !hasList || round.isMultiple(of: Self.roundsPerList)
          polls.addTask { await self.poll(name, probe, listsMembers: listsMembers) }
        }
        for name in probes.keys where !wanted.contains(name) {
          await probes.removeValue(forKey: name)?.close()
        }
        if view.time == 0, let pause = pauseUntilReady(),
          !mastersAtEndpoints.allSatisfy({ $0.readiness == .ready })
        {
          try? await Task.sleep(for: pause)
          continue
        }
        // A response that takes longer counts in the next round.
        try? await Task.sleep(for: interval / 2)
        endRound()
        try? await Task.sleep(for: interval / 2)
        round += 1
        for _ in 0..<Self.roundsSkippedUnwatched where !isWatched() && view.time != 0 {
          try? await Task.sleep(for: interval)
        }
      }
    }
    for probe in probes.values { await probe.close() }
    for source in metrics.values { source.close() }
  }

  /// Returns the endpoints to ask now, those whose connections are to stay, and whether the members are known.
  private func startRound() -> (idle: [String: Endpoint], wanted: Set<String>, hasList: Bool) {
    state.withLock { state in
      let wanted = Set(state.model.endpoints)
      let busy = state.busy
      // The scheme of a given endpoint wins over an advertised one.
      let named = (access.endpoints + state.model.advertised).map { ($0.description, $0) }
      let endpoints = Dictionary(named) { first, _ in first }
      let idle = endpoints.filter { !busy.contains($0.key) }
      state.busy.formUnion(idle.keys)
      return (idle, wanted.union(busy), !state.model.members.isEmpty)
    }
  }

  private func endRound() {
    let now = Int64(millisecondsOf: Clocks.realtimeNanoseconds())
    state.withLock { state in
      // Otherwise the first view would call members unreachable that are only slower than half a round.
      guard state.view.time != 0 || state.model.endpoints.allSatisfy({ state.model.outcomes[$0] != nil })
      else {
        return
      }
      state.model.endRound(at: now)
      state.view = state.model.view(at: now)
    }
  }

  private func poll(_ name: String, _ probe: MemberSampler, listsMembers: Bool) async {
    do throws(CallFailure) {
      let outcome = try await ask(name, probe, listsMembers: listsMembers)
      state.withLock { $0.model.record(outcome, from: name) }
    } catch {
      let problem = MemberSampler.problem(error)
      // The metrics are there for a member that does not let us in, and must not hide one that is stuck.
      let isSilent = error.status.connectionFailure == .refused || error.status.code == .deadlineExceeded
      let sample = isSilent ? nil : await metrics[name]?.sample(refusedWith: problem)
      state.withLock { $0.model.record(sample.map { .success($0) } ?? .failure(problem), from: name) }
      if error.status.code == .invalidArgument, access.credentials != nil {
        try? await Task.sleep(for: Self.pauseAfterRefusal)
      }
    }
    state.withLock { _ = $0.busy.remove(name) }
  }

  private func ask(_ name: String, _ probe: MemberSampler, listsMembers: Bool)
    async throws(CallFailure) -> Result<MemberSample, Problem>
  {
    let isSeed = state.withLock { $0.model.seeds.contains(name) }
    if !isSeed, let id = try await probe.clusterIDBeforeLogin(),
      let problem = state.withLock({ $0.model.problem(withCluster: id) })
    {
      return .failure(problem)
    }
    return .success(try await probe.sample(listsMembers: listsMembers))
  }
}
