internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import Synchronization

/// Sends the probes that `StoreHealth` asks for, and tells the store's clients which members to avoid.
final class AvailabilityMonitor: Sendable {
  private struct State {
    var health: StoreHealth
    /// Set while the rounds run.
    var onStall: (@Sendable (Int) -> Void)?
    var nextRound: Scheduled<Void>?
    /// Requests that wait for the outage to end, each for a number of rounds.
    var waiters: [(rounds: Int, continuation: CheckedContinuation<String?, Never>)] = []
  }

  /// One for each member, so that no probe queues behind data.
  let probes: [StoreLane]
  private let lanes: [StoreLane]
  private let epoch: WriteEpoch
  private let state: Mutex<State>
  /// Whether `state` has an outage. Every call to the store reads it.
  private let hasOutage = Atomic(false)

  /// - lanes: the store's clients. The monitor runs on the event loop of the first.
  init(endpoints: [Endpoint], options: ClientOptions, lanes: [StoreLane], epoch: WriteEpoch) {
    self.lanes = lanes
    self.epoch = epoch
    state = Mutex(State(health: StoreHealth(endpoints: endpoints.map(\.description))))
    var options = options
    options.strategy = .pinned
    options.firstEndpoint = 0
    options.retries.maxTries = 1
    probes = endpoints.map { StoreLane(endpoints: [$0], options: options, on: lanes[0].eventLoop) }
  }

  var health: StoreHealth { state.withLock { $0.health } }

  /// The cause of the current outage, or nil if there is none.
  var outage: String? { hasOutage.load(ordering: .relaxed) ? health.outage : nil }

  /// Like `outage`, but waits for a read first, so that no request fails after the store has recovered.
  func confirmedOutage() async -> String? {
    await withCheckedContinuation { continuation in
      update { $0.waiters.append((StoreHealth.readRounds, continuation)) }
    }
  }

  func recordPings(of index: Int, areMissed: Bool) {
    guard update({ $0.health.recordPings(of: index, areMissed: areMissed) }) else { return }
    probes[index].enterInTurn { $0.client.abandon(0) }
  }

  /// Runs until the task is cancelled. `onStall` hears of a member that is avoided although it responds to pings.
  func run(onStall: @escaping @Sendable (Int) -> Void) async {
    update { $0.onStall = onStall }
    lanes[0].eventLoop.execute { self.beginRound() }
    while (try? await Task.sleep(for: .seconds(3600))) != nil {}
    let nextRound = update { state in
      state.onStall = nil
      return state.nextRound.take()
    }
    nextRound?.cancel()
  }

  private func beginRound() {
    // At multiples of the period, so that the timers of an idle process fire together.
    let period = UInt64(TimeAmount(StoreHealth.period).nanoseconds)
    let next = NIODeadline.uptimeNanoseconds(
      (NIODeadline.now().uptimeNanoseconds + period * 3 / 2) / period * period)
    let round = update { state -> StoreHealth.Round? in
      guard state.onStall != nil else { return nil }
      state.nextRound = lanes[0].eventLoop.scheduleTask(deadline: next) { self.beginRound() }
      for index in state.waiters.indices { state.waiters[index].rounds -= 1 }
      return state.health.beginRound()
    }
    guard let round else { return }
    for index in round.probes {
      read(on: probes[index], isSerializable: true) { result in
        self.update { $0.health.record(result, from: index) }
      }
    }
    guard round.reads else { return }
    read(on: lanes[0], isSerializable: false) { result in
      guard case .revision(let revision) = result else {
        return self.update { $0.health.recordRead(succeeded: false) }
      }
      // This keeps the history short that an idle server has to search for a lost write.
      if revision > 0 { self.epoch.record(revision: revision) }
      self.update { $0.health.recordRead(succeeded: true) }
    }
  }

  private func read(
    on lane: StoreLane, isSerializable: Bool, done: @escaping @Sendable (StoreHealth.ProbeResult) -> Void
  ) {
    lane.enter { inside in
      let request = StoreRequests.range([0], countsOnly: true, isSerializable: isSerializable)
      inside.client.call(RPC.KV.range, request, kind: .read) { result in
        do throws(CallFailure) {
          done(.revision(try RangeResponse(result.get()).revision))
        } catch {
          if case .refused = StoreFailure(error) { return done(.revision(0)) }
          // gRPC has one code for a member without a leader and for a connection that fails.
          done(error.status.message.hasPrefix("etcdserver: ") ? .noLeader : .noResponse)
        }
      }
    }
  }

  /// Changes the state and carries out what follows. The lock keeps the clients' instructions in order.
  private func update<Value: Sendable>(_ change: (inout State) -> Value) -> Value {
    state.withLock { state in
      let before = state.health.avoidances
      let value = change(&state)
      for (index, reason) in state.health.avoidances.enumerated() where reason != before[index] {
        for lane in lanes { lane.enterInTurn { $0.client.avoid(index, because: reason) } }
        if before[index] == nil, !state.health.missesPings(index) { state.onStall?(index) }
      }
      let outage = state.health.outage
      hasOutage.store(outage != nil, ordering: .relaxed)
      let endsAll = outage == nil || state.onStall == nil
      let due = state.waiters.prefix { endsAll || $0.rounds <= 0 }.map(\.continuation)
      state.waiters.removeFirst(due.count)
      for continuation in due { continuation.resume(returning: outage) }
      return value
    }
  }
}
