internal import FlowControl
internal import KubeObject
internal import WatchCache

/// The share of the workers that a watch uses after its handler has returned.
struct WatchWorkers: CatchUpLimiter {
  let workers: BulkWorkers
  let flow: FlowKey
  /// Set if there are many initial events. It holds the watch's seats until they are sent.
  var initial: BulkRequest?
  /// Returns nil if no priority level applies. Throws 429.
  let takeSeat: @Sendable () async throws(APIStatus) -> Seats?

  func select(_ events: () -> [CacheEvent]) async -> [CacheEvent] {
    await workers.run(for: flow) { events() }
  }

  func replay(_ step: () async -> Void) async -> Bool {
    let seat: Seats?
    do { seat = try await takeSeat() } catch { return false }
    await step()
    seat?.release()
    return true
  }
}
