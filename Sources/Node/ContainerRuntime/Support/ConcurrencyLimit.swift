/// Lets a number of tasks work at a time. The others wait for `TaskSlots`, and leave when they are cancelled.
actor ConcurrencyLimit {
  private let slowAfter: Duration?
  private let pauseAfterWaiting: Duration?
  private var queue: TaskSlots
  private var waiters: [Int: CheckedContinuation<Void, any Error>] = [:]

  /// - Parameters:
  ///   - slowAfter: A task that has worked for this long counts only against its owner's limit.
  ///   - pauseAfterWaiting: Bounds the rate of an owner that always has tasks waiting.
  init(total: Int = .max, perOwner: Int, slowAfter: Duration? = nil, pauseAfterWaiting: Duration? = nil) {
    queue = TaskSlots(total: total, perOwner: perOwner)
    self.slowAfter = slowAfter
    self.pauseAfterWaiting = pauseAfterWaiting
  }

  func run<Value: Sendable>(for owner: String, _ body: @Sendable () async throws -> Value) async throws
    -> Value
  {
    let ticket = queue.add(for: owner)
    // All others that can run do, so only this task can be next.
    let waits = queue.next() == nil
    if waits {
      try await withTaskCancellationHandler {
        try await withCheckedThrowingContinuation { waiters[ticket] = $0 }
      } onCancel: {
        Task { await self.leave(ticket, of: owner) }
      }
    }
    var timer: Task<Void, Never>?
    if let slowAfter { timer = Task { await markSlow(ticket, after: slowAfter) } }
    defer {
      timer?.cancel()
      queue.finish(ticket, of: owner)
      resumeWaiters()
    }
    if waits, let pauseAfterWaiting { try await Task.sleep(for: pauseAfterWaiting) }
    return try await body()
  }

  private func markSlow(_ ticket: Int, after delay: Duration) async {
    guard (try? await Task.sleep(for: delay)) != nil else { return }
    queue.markSlow(ticket)
    resumeWaiters()
  }

  private func resumeWaiters() {
    while let ticket = queue.next() { waiters.removeValue(forKey: ticket)?.resume() }
  }

  private func leave(_ ticket: Int, of owner: String) {
    guard let waiter = waiters.removeValue(forKey: ticket) else { return }
    queue.cancel(ticket, of: owner)
    waiter.resume(throwing: CancellationError())
  }
}
