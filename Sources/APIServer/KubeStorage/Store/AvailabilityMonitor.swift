internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import Synchronization

/// Probes the store on connections of its own, and knows whether it has an outage.
final class AvailabilityMonitor: Sendable {
  private struct State {
    var detector = OutageDetector()
    var cause: String?
    /// Counts successful reads, so that a failure that one of them overtook is ignored.
    var successes = 0
  }

  /// Longer than the client's pause between two attempts to connect.
  private static let probeTimeout = TimeAmount.seconds(2)
  private static let period = Duration.seconds(1)

  let reads: StoreLane
  /// One for each member, which refuses their calls while it has no leader.
  let probes: [StoreLane]
  private let members: [(endpoint: String, lane: StoreLane)]
  private let state = Mutex(State())
  /// Whether `state` has a cause. Every call to the store reads it.
  private let hasOutage = Atomic(false)
  private let onRevision: @Sendable (Int64) -> Void

  /// - onRevision: gets the store's revision from each probe that succeeds.
  init(
    endpoints: [Endpoint], options: ClientOptions, on eventLoop: any EventLoop,
    onRevision: @escaping @Sendable (Int64) -> Void
  ) {
    self.onRevision = onRevision
    var options = options
    options.timeout = Self.probeTimeout
    // A frozen member must not get every probe.
    options.strategy = .roundRobin
    reads = StoreLane(endpoints: endpoints, options: options, on: eventLoop)
    options.strategy = .pinned
    options.firstEndpoint = 0
    options.retries.maxTries = 1
    probes = endpoints.map { StoreLane(endpoints: [$0], options: options, on: eventLoop) }
    options.requiresLeader = false
    members = endpoints.map { ("\($0)", StoreLane(endpoints: [$0], options: options, on: eventLoop)) }
  }

  var lanes: [StoreLane] { [reads] + probes + members.map(\.lane) }

  /// The cause of the current outage, or nil if there is none.
  var outage: String? { hasOutage.load(ordering: .relaxed) ? state.withLock { $0.cause } : nil }

  /// Like `outage`, but probes first, so that no request fails after the store has recovered.
  func confirmedOutage() async -> String? { await read() ? nil : outage }

  /// Runs until the task is cancelled.
  func run() async {
    while !Task.isCancelled {
      let successes = state.withLock { $0.successes }
      if await read() {
        try? await Task.sleep(for: Self.period)
        continue
      }
      let statuses = await memberStatuses()
      state.withLock { state in
        guard state.successes == successes else { return }
        state.cause = state.detector.readFailed(members: statuses, now: .now)
        hasOutage.store(state.cause != nil, ordering: .relaxed)
      }
      try? await Task.sleep(for: Self.period / 10)
    }
  }

  /// Whether the store responded to a linearizable read. Concurrent callers share one read.
  private func read() async -> Bool {
    let result = await withUnsafeContinuation { asker in reads.enter { $0.revisions.ask(asker) } }
    if case .failure(.unavailable) = result { return false }
    if case .success(let revision) = result { onRevision(revision) }
    state.withLock { state in
      state.detector.readSucceeded()
      state.cause = nil
      state.successes += 1
      hasOutage.store(false, ordering: .relaxed)
    }
    return true
  }

  private func memberStatuses() async -> [(endpoint: String, status: OutageDetector.MemberStatus)] {
    await withTaskGroup(of: (Int, OutageDetector.MemberStatus).self) { group in
      for (index, member) in members.enumerated() {
        group.addTask {
          switch await member.lane.call(RPC.Maintenance.status, ByteBuffer(), kind: .read) {
          case .success: (index, .responding)
          case .failure(let failure): (index, failure.status.code == .deadlineExceeded ? .silent : .down)
          }
        }
      }
      var statuses = members.map { (endpoint: $0.endpoint, status: OutageDetector.MemberStatus.silent) }
      for await (index, status) in group { statuses[index].status = status }
      return statuses
    }
  }
}
