internal import Host
internal import KubeAccess
internal import MetricTypes
internal import NIOConcurrencyHelpers

/// A priority level in operation. `QueueSet` decides; this gives it the time, and suspends and resumes requests.
final class PriorityLevel: Sendable {
  typealias Outcome = Result<QueueSet.Request, QueueSet.Rejection>

  /// A request of a limited level, from its arrival to its end.
  struct Entry {
    var request: QueueSet.Request
    let flow: Flow
    let attributes: RequestAttributes
    let arrived: Double
    var waiter: CheckedContinuation<Outcome, Never>?
  }

  struct State {
    var queues = QueueSet()
    var entries: [UInt64: Entry] = [:]
    var nextID: UInt64 = 0
    var retryAfter = RetryAfter()
    var hasRejected = false
    /// The widest request, so that one flow's hand can't take the whole level.
    var maxSeats = Int.max
    /// The demand by which the level's limit was last computed.
    var reportedDemand = 0
  }

  /// In seats. It is well below what the queues of one flow hold, so the level borrows before they overflow.
  private static let notableRise = 32

  let name: String
  /// Not a `Mutex`, which the kernel hands to a sleeping waiter. Every request takes this lock, so after one
  /// preemption all threads would queue for it.
  let state = NIOLockedValueBox(State())

  init(name: String) { self.name = name }

  func configure(_ overflow: LevelConfiguration.Overflow, nominal: Int, limit: Int) {
    state.withLockedValue { state in
      state.maxSeats = .max
      if case .queue(let queuing) = overflow {
        state.maxSeats = max(1, min((nominal * 15 + 99) / 100, nominal / queuing.handSize))
      }
      state.resume(state.queues.configure(overflow, limit: limit, now: Clocks.monotonicSeconds()))
    }
  }

  /// Returns the peak demand of the second that ends.
  func endSecond() -> Int {
    state.withLockedValue { state in
      state.retryAfter.recordSecond(hadRejections: state.hasRejected)
      state.hasRejected = false
      state.reportedDemand = state.queues.takePeakDemand()
      return state.reportedDemand
    }
  }

  /// Returns the current demand if it has risen notably since it was last reported.
  func takeRisenDemand() -> Int? {
    state.withLockedValue { state in
      guard state.queues.demand >= state.reportedDemand + Self.notableRise else { return nil }
      state.reportedDemand = state.queues.demand
      return state.reportedDemand
    }
  }

  /// Fair queuing needs one order of all requests, so the level's lock is the one that they share. Whatever can be
  /// done outside of it is.
  func arrive(_ flow: Flow, _ attributes: RequestAttributes, seats: Int) -> QueueSet.Arrival {
    let hash = flow.hash(attributes)
    let arrival = state.withLockedValue { state in
      let now = Clocks.monotonicSeconds()
      state.nextID += 1
      let (arrival, started) = state.queues.arrive(
        id: state.nextID, flow: hash, seats: min(seats, state.maxSeats), now: now)
      switch arrival {
      case .rejected: state.hasRejected = true
      case .executing(let request), .waiting(let request):
        // Exempt requests are only counted, which keeps them cheap.
        guard state.queues.overflow != .exempt else { break }
        state.entries[request.id] = Entry(request: request, flow: flow, attributes: attributes, arrived: now)
      }
      state.resume(started)
      return arrival
    }
    switch arrival {
    case .rejected(let reason): flow.metrics.rejected(reason)
    case .executing(let request): flow.metrics.started(request, afterWaiting: nil)
    case .waiting(let request): flow.metrics.enqueued(request)
    }
    return arrival
  }

  func wait(for id: UInt64, timeout: Duration) async -> Outcome {
    let timer = Task {
      try await Task.sleep(for: timeout)
      withdraw(id, .timeOut)
    }
    defer { timer.cancel() }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { waiter in
        state.withLockedValue { state in
          // It may have started, or been withdrawn, since it arrived.
          guard let request = state.entries[id]?.request else {
            return waiter.resume(returning: .failure(.cancelled))
          }
          guard request.started == nil else { return waiter.resume(returning: .success(request)) }
          state.entries[id]?.waiter = waiter
        }
      }
    } onCancel: {
      // Not at once: the runtime holds the task's lock here, and resuming a task takes it under the level's.
      Task { withdraw(id, .cancelled) }
    }
  }

  func finish(_ request: QueueSet.Request, _ flow: Flow) {
    // The entry is freed after the lock is released.
    let (now, _) = state.withLockedValue { state in
      let now = Clocks.monotonicSeconds()
      let entry = state.entries.isEmpty ? nil : state.entries.removeValue(forKey: request.id)
      state.resume(state.queues.finish(request, now: now))
      return (now, entry)
    }
    flow.metrics.finished(request, now: now)
  }

  private func withdraw(_ id: UInt64, _ reason: QueueSet.Rejection) {
    state.withLockedValue { state in
      guard let entry = state.entries[id], entry.request.started == nil else { return }
      let now = Clocks.monotonicSeconds()
      state.entries[id] = nil
      state.hasRejected = state.hasRejected || reason == .timeOut
      entry.flow.metrics.withdrawn(entry.request, reason, afterWaiting: now - entry.arrived)
      entry.waiter?.resume(returning: .failure(reason))
      state.resume(state.queues.withdraw(entry.request, now: now))
    }
  }
}

extension PriorityLevel.State {
  fileprivate mutating func resume(_ started: [QueueSet.Request]) {
    for request in started {
      guard var entry = entries[request.id] else { preconditionFailure("a waiting request has no entry") }
      entry.request = request
      entry.flow.metrics.started(request, afterWaiting: (request.started ?? 0) - entry.arrived)
      entry.waiter.take()?.resume(returning: .success(request))
      entries[request.id] = entry
    }
  }
}
