internal import Glibc
internal import Synchronization

/// Runs tasks and timers on the test's thread, in a fixed order. Time passes only in `advance`.
///
/// Each call returns when no task can go on. A test can therefore assert that something has not happened, and a task
/// that is never woken fails the test and does not hang it.
package final class VirtualScheduler: TaskExecutor {
  package typealias Job = @Sendable () -> Void

  private struct State {
    var elapsed = Duration.zero
    var jobs: [Job] = []
    /// In the order in which they fire.
    var timers: [(id: Int, time: Duration, job: Job)] = []
    var lastID = 0
    var thread: pthread_t?
  }

  /// Other threads only add jobs and timers. The test alone runs them.
  private let state = Mutex(State())

  package init() {}

  package var elapsed: Duration { state.withLock { $0.elapsed } }
  /// The time that is left of each timer.
  package var timers: [Duration] { state.withLock { state in state.timers.map { $0.time - state.elapsed } } }
  /// Whether the caller is one of the jobs.
  package var isCurrent: Bool { state.withLock { $0.thread == pthread_self() } }

  package func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }

  package func execute(_ job: @escaping Job) { state.withLock { $0.jobs.append(job) } }

  /// Returns a function that cancels the timer.
  package func schedule(after delay: Duration, _ job: @escaping Job) -> Job {
    let id = state.withLock { state in
      state.lastID += 1
      let time = state.elapsed + max(delay, .zero)
      let index = state.timers.firstIndex { $0.time > time } ?? state.timers.endIndex
      state.timers.insert((state.lastID, time, job), at: index)
      return state.lastID
    }
    return { self.state.withLock { $0.timers.removeAll { $0.id == id } } }
  }

  package func sleep(for delay: Duration) async throws {
    let (stream, end) = AsyncStream.makeStream(of: Never.self)
    let cancel = schedule(after: delay) { end.finish() }
    for await _ in stream {}
    cancel()
    try Task.checkCancellation()
  }

  package func run() { advance(by: .zero) }

  package func advance(by duration: Duration) {
    let end = elapsed + duration
    state.withLock { $0.thread = pthread_self() }
    var steps = 0
    while let job = nextJob(until: end) {
      job()
      steps += 1
      precondition(steps < 100_000, "a task or a timer spins")
    }
    state.withLock { ($0.elapsed, $0.thread) = (end, nil) }
  }

  private func nextJob(until end: Duration) -> Job? {
    state.withLock { state in
      if !state.jobs.isEmpty { return state.jobs.removeFirst() }
      guard let timer = state.timers.first, timer.time <= end else { return nil }
      state.elapsed = timer.time
      return state.timers.removeFirst().job
    }
  }

  /// Starts a task, and runs it as far as it gets.
  @discardableResult
  package func start<Value>(
    isCancelled: Bool = false, _ body: @escaping @Sendable () async throws -> Value
  ) -> VirtualTask<Value> {
    let task = VirtualTask(on: self, body)
    if isCancelled { task.cancel() } else { run() }
    return task
  }
}

/// A task of a `VirtualScheduler`, whose result can be read without waiting.
package final class VirtualTask<Value: Sendable>: Sendable {
  private struct StillWaiting: Error {}

  private let scheduler: VirtualScheduler
  private let task = Mutex<Task<Void, Never>?>(nil)
  private let result = Mutex<Result<Value, any Error>?>(nil)

  fileprivate init(on scheduler: VirtualScheduler, _ body: @escaping @Sendable () async throws -> Value) {
    self.scheduler = scheduler
    let started = Task.detached(executorPreference: scheduler) {
      let result: Result<Value, any Error>
      do { result = .success(try await body()) } catch { result = .failure(error) }
      self.result.withLock { $0 = result }
    }
    task.withLock { $0 = started }
  }

  /// Each reading first lets the tasks react to what the test has done.
  private var current: Result<Value, any Error>? {
    scheduler.run()
    return result.withLock { $0 }
  }

  package var isWaiting: Bool { current == nil }
  package var value: Value? { try? get() }
  package var error: (any Error)? { if case .failure(let error) = current { error } else { nil } }

  /// Throws if the task has failed or still waits.
  package func get() throws -> Value { try (current ?? .failure(StillWaiting())).get() }

  package func cancel() {
    task.withLock { $0 }?.cancel()
    scheduler.run()
  }
}
