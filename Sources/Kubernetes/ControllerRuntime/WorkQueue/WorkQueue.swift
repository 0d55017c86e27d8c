internal import KubeClient
internal import Synchronization

/// Work that is done by key: what a controller's handlers fill, and its workers empty. `QueueCore` has the
/// rules.
package final class WorkQueue<Item: Hashable & Sendable>: Sendable {
  /// How the work on an item ended.
  package enum Outcome: Sendable {
    case done
    /// Again, after a pause that doubles each time.
    case failed
    /// Again after that time. Its failures stay counted.
    case again(after: Duration)
  }

  private struct State {
    var core: QueueCore<Item>
    var waiters: [(id: Int, continuation: CheckedContinuation<Item?, Never>)] = []
    var lastID = 0
    var isShut = false
    var timer: (at: ContinuousClock.Instant, task: Task<Void, Never>)?
  }

  private let state: Mutex<State>

  package init(_ core: QueueCore<Item> = QueueCore()) { state = Mutex(State(core: core)) }

  deinit { state.withLock { $0.timer }?.task.cancel() }

  package var count: Int { state.withLock { $0.core.count } }

  package func add(_ item: Item) { change { $0.core.add(item) } }
  package func add(_ item: Item, after delay: Duration) { change { $0.core.add(item, after: delay, .now) } }
  package func addAfterFailure(_ item: Item) { change { $0.core.addAfterFailure(item, .now) } }
  package func forget(_ item: Item) { change { $0.core.forget(item) } }
  package func failures(of item: Item) -> Int { state.withLock { $0.core.failures(of: item) } }
  package func finish(_ item: Item) { change { $0.core.finish(item) } }

  /// Waiting workers get nothing any more.
  package func shutDown() { change { $0.isShut = true } }

  /// The next item, for which the caller calls `finish`; nil once the queue is shut or the task cancelled.
  package func next() async -> Item? {
    let id = state.withLock { state in
      state.lastID += 1
      return state.lastID
    }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        change { $0.waiters.append((id, continuation)) }
        // The handler below may have come before the waiter was there.
        if Task.isCancelled { giveUp(id) }
      }
    } onCancel: {
      giveUp(id)
    }
  }

  private func giveUp(_ id: Int) {
    let waiter = state.withLock { state in
      state.waiters.firstIndex { $0.id == id }.map { state.waiters.remove(at: $0) }
    }
    waiter?.continuation.resume(returning: nil)
  }

  /// Changes the state, and gives waiting workers what there is for them then.
  private func change(_ body: (inout State) -> Void) {
    let given = state.withLock { state -> [(CheckedContinuation<Item?, Never>, Item?)] in
      body(&state)
      var given: [(CheckedContinuation<Item?, Never>, Item?)] = []
      while !state.waiters.isEmpty {
        let item = state.isShut ? nil : state.core.take(.now)
        guard item != nil || state.isShut else { break }
        given.append((state.waiters.removeFirst().continuation, item))
      }
      setTimer(&state)
      return given
    }
    for (continuation, item) in given { continuation.resume(returning: item) }
  }

  /// Delayed items need someone who wakes the workers for them.
  private func setTimer(_ state: inout State) {
    guard !state.isShut, !state.waiters.isEmpty, let due = state.core.nextDue else { return }
    if let timer = state.timer, timer.at <= due { return }
    state.timer?.task.cancel()
    let task = Task { [weak self] in
      do { try await Task.sleep(until: due, clock: .continuous) } catch { return }
      self?.change { $0.timer = nil }
    }
    state.timer = (due, task)
  }

  /// Works off the items, up to `workers` at a time, until the task is cancelled or the queue shut.
  package func run(workers: Int = 1, _ body: @escaping @Sendable (Item) async -> Outcome) async {
    await withTaskGroup { group in
      for _ in 0..<max(workers, 1) {
        group.addTask {
          while let item = await self.next() {
            switch await body(item) {
            case .done: self.forget(item)
            case .failed: self.addAfterFailure(item)
            case .again(let delay): self.add(item, after: delay)
            }
            self.finish(item)
          }
        }
      }
    }
  }
}
