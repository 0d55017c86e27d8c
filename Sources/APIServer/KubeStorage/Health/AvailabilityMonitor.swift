internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import Host
internal import NIOCore
internal import Synchronization

/// Sends the probes that `StoreHealth` asks for, and tells the store's clients which members to avoid.
final class AvailabilityMonitor: Sendable {
  private struct Run {
    let onStall: @Sendable (Int) -> Void
    var nextRound: Scheduled<Void>?
  }

  private struct State {
    var health: StoreHealth
    var run: Run?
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
    options.retries.maxTries = 1
    probes = endpoints.map {
      StoreLane(endpoints: [$0], options: options, on: lanes[0].eventLoop, connect: lanes[0].connect)
    }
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
    update { $0.run = Run(onStall: onStall) }
    lanes[0].eventLoop.execute { self.beginRound() }
    while (try? await Task.sleep(for: .seconds(3600))) != nil {}
    update { $0.run.take() }?.nextRound?.cancel()
  }

  private func beginRound() {
    let delay = TimeAmount(StoreHealth.period.untilNextRound)
    let round = update { state -> StoreHealth.Round? in
      guard state.run != nil else { return nil }
      state.run?.nextRound = lanes[0].eventLoop.scheduleTask(in: delay) { self.beginRound() }
      for index in state.waiters.indices { state.waiters[index].rounds -= 1 }
      return state.health.beginRound()
    }
    guard let round else { return }
    for index in round.probes {
      read(on: probes[index], isSerializable: true) { result in
        self.update { $0.health.record(StoreHealth.ProbeResult(result), from: index) }
      }
    }
    guard round.reads else { return }
    read(on: lanes[0], isSerializable: false) { result in
      switch result {
      case .success(let revision):
        // This keeps the history short that an idle server has to search for a lost write.
        self.epoch.record(revision: revision)
        self.update { $0.health.recordRead(failure: nil) }
      case .failure(let failure): self.update { $0.health.recordRead(failure: StoreFailure(failure)) }
      }
    }
  }

  private func read(
    on lane: StoreLane, isSerializable: Bool, done: @escaping @Sendable (Result<Int64, CallFailure>) -> Void
  ) {
    lane.enter { inside in
      let request = StoreRequests.range([0], countsOnly: true, isSerializable: isSerializable)
      inside.client.call(RPC.KV.range, request, kind: .read) { result in
        done(Result { () throws(CallFailure) in try RangeResponse(result.get()).revision })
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
        if before[index] == nil, !state.health.missesPings(index) { state.run?.onStall(index) }
      }
      let outage = state.health.outage
      hasOutage.store(outage != nil, ordering: .relaxed)
      let endsAll = outage == nil || state.run == nil
      let due = state.waiters.prefix { endsAll || $0.rounds <= 0 }.map(\.continuation)
      state.waiters.removeFirst(due.count)
      for continuation in due { continuation.resume(returning: outage) }
      return value
    }
  }
}

extension StoreHealth.ProbeResult {
  init(_ result: Result<Int64, CallFailure>) {
    switch result {
    case .success(let revision): self = .revision(revision)
    case .failure(let failure) where failure.isWithdrawal: self = .withdrawn
    case .failure(let failure):
      // gRPC has one code for a member without a leader and for a connection that fails.
      let hasResponded = failure.status.connectionFailure == nil && failure.status.code != .deadlineExceeded
      self =
        if case .refused = StoreFailure(failure) { .revision(0) } else {
          hasResponded ? .noLeader : .noResponse
        }
    }
  }
}
