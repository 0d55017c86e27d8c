/// Lets a number of tasks work at a time. The others wait in order, and leave when they are cancelled.
actor ConcurrencyLimit {
  private var free: Int
  private var waiting: [(ticket: Int, continuation: CheckedContinuation<Void, any Error>)] = []
  private var nextTicket = 0

  init(_ count: Int) { free = max(count, 1) }

  func run<Value: Sendable>(_ body: @Sendable () async throws -> Value) async throws -> Value {
    try await acquire()
    defer {
      if waiting.isEmpty { free += 1 } else { waiting.removeFirst().continuation.resume() }
    }
    return try await body()
  }

  private func acquire() async throws {
    guard free == 0 else { return free -= 1 }
    let ticket = nextTicket
    nextTicket += 1
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { waiting.append((ticket, $0)) }
    } onCancel: {
      Task { await self.leave(ticket) }
    }
  }

  private func leave(_ ticket: Int) {
    guard let index = waiting.firstIndex(where: { $0.ticket == ticket }) else { return }
    waiting.remove(at: index).continuation.resume(throwing: CancellationError())
  }
}
