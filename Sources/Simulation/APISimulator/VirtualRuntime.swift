internal import Bytes
internal import DequeModule
internal import HeapModule
internal import WatchCache

/// Runs tasks on the calling thread, and lets time pass only when all of them wait.
///
/// Everything of one simulation runs on this executor, which is why its classes need no locks.
final class VirtualRuntime: TaskExecutor, CacheRuntime, @unchecked Sendable {
  private struct Sleeper: Comparable {
    let time: Int64
    let sequence: Int
    let continuation: CheckedContinuation<Void, Never>

    static func < (one: Sleeper, other: Sleeper) -> Bool {
      one.time != other.time ? one.time < other.time : one.sequence < other.sequence
    }

    static func == (one: Sleeper, other: Sleeper) -> Bool { one.sequence == other.sequence }
  }

  /// The nanoseconds since the start.
  private(set) var uptime: Int64 = 0
  /// Only differences from it are ever used, so its value does not affect a run.
  private let origin = ContinuousClock.now
  private var random: SplitMix64
  private var jobs: Deque<UnownedJob> = []
  private var sleepers = Heap<Sleeper>()
  private var sequence = 0

  init(random: SplitMix64) { self.random = random }

  var now: ContinuousClock.Instant { origin + .nanoseconds(uptime) }
  var executor: (any TaskExecutor)? { self }

  func enqueue(_ job: consuming ExecutorJob) { jobs.append(UnownedJob(job)) }

  func jitter() -> Double { 0.5 + random.unit() / 2 }

  /// A cancelled task sleeps to the end, which costs nothing here.
  func sleep(until deadline: ContinuousClock.Instant) async throws {
    await pause(deadline - now)
    try Task.checkCancellation()
  }

  func pause(_ duration: Duration) async {
    let (seconds, attoseconds) = max(duration, .zero).components
    let time = uptime + seconds * 1_000_000_000 + (attoseconds + 999_999_999) / 1_000_000_000
    sequence += 1
    await withCheckedContinuation {
      sleepers.insert(Sleeper(time: time, sequence: sequence, continuation: $0))
    }
  }

  @discardableResult
  func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    Task.detached(executorPreference: self) { await body() }
  }

  /// Returns when no task can go on, or when the next one sleeps beyond `limit`.
  func run(for limit: Duration) {
    while true {
      while let job = jobs.popFirst() { job.runSynchronously(on: asUnownedTaskExecutor()) }
      guard let next = sleepers.popMin(), .nanoseconds(next.time) <= limit else { return }
      uptime = next.time
      next.continuation.resume()
    }
  }
}

extension SplitMix64 {
  mutating func pick<Element>(_ elements: [Element]) -> Element { elements[below(elements.count)] }

  /// It has nanoseconds, so that two tasks hardly ever wake at the same instant.
  mutating func duration(upToMilliseconds limit: Int) -> Duration {
    .nanoseconds(1 + below(limit * 1_000_000))
  }
}
