/// The clock, the threads and the randomness of a cache. A simulator has its own, so that a seed replays.
package protocol CacheRuntime: Sendable {
  var now: ContinuousClock.Instant { get }
  /// Runs the cache's own tasks. Nil is the global executor.
  var executor: (any TaskExecutor)? { get }
  /// Throws if the task is cancelled.
  func sleep(until deadline: ContinuousClock.Instant) async throws
  /// Returns a factor for a back-off, from 0.5 to 1.
  func jitter() -> Double
}

package struct SystemRuntime: CacheRuntime {
  package init() {}

  package var now: ContinuousClock.Instant { .now }
  package var executor: (any TaskExecutor)? { nil }

  package func sleep(until deadline: ContinuousClock.Instant) async throws {
    try await Task.sleep(until: deadline, clock: .continuous)
  }

  package func jitter() -> Double { .random(in: 0.5...1) }
}
