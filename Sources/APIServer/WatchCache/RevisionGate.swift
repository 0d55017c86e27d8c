internal import Synchronization

/// Lets requests wait until the cache has come to a revision.
final class RevisionGate: Sendable {
  private struct Waiter {
    var revision: Int64
    var deadline: ContinuousClock.Instant
    var continuation: CheckedContinuation<Bool, Never>
  }

  private struct State {
    var revision: Int64 = 0
    var isClosed = false
    var waiters: [Int: Waiter] = [:]
    var next = 0

    mutating func take(where isDone: (Waiter) -> Bool) -> [CheckedContinuation<Bool, Never>] {
      let done = waiters.filter { isDone($0.value) }
      for id in done.keys { waiters[id] = nil }
      // In the order of their arrival, so that a simulation replays.
      return done.sorted { $0.key < $1.key }.map(\.value.continuation)
    }
  }

  /// Keeps `waiters` free of those whose revision has been reached, so that none sleeps on.
  private let state = Mutex(State())

  var hasWaiters: Bool { state.withLock { !$0.waiters.isEmpty } }

  /// False: it wasn't reached by the deadline (which `expire` enforces), the gate was closed or the task
  /// cancelled.
  /// - isWaiting: runs once the gate knows of the waiter.
  func wait(
    for revision: Int64, until deadline: ContinuousClock.Instant, isWaiting: () -> Void = {}
  ) async -> Bool {
    let id = state.withLock { state in
      state.next += 1
      return state.next
    }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let result = state.withLock { state -> Bool? in
          if state.revision >= revision { return true }
          // The handler may have run before there was anything to take out.
          if state.isClosed || Task.isCancelled { return false }
          state.waiters[id] = Waiter(revision: revision, deadline: deadline, continuation: continuation)
          return nil
        }
        if let result { continuation.resume(returning: result) } else { isWaiting() }
      }
    } onCancel: {
      state.withLock { $0.waiters.removeValue(forKey: id) }?.continuation.resume(returning: false)
    }
  }

  /// The cache is at `revision`, which may be lower than before where the store was set back.
  func reach(_ revision: Int64) {
    let done = state.withLock { state in
      state.revision = revision
      return state.waiters.isEmpty ? [] : state.take { $0.revision <= revision }
    }
    for continuation in done { continuation.resume(returning: true) }
  }

  func expire(_ now: ContinuousClock.Instant) {
    for continuation in state.withLock({ $0.take { $0.deadline <= now } }) {
      continuation.resume(returning: false)
    }
  }

  func close() {
    let all = state.withLock { state in
      state.isClosed = true
      return state.take { _ in true }
    }
    for continuation in all { continuation.resume(returning: false) }
  }
}
