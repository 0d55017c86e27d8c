/// Charges the work of a watch that is behind to its client.
package protocol CatchUpLimiter: Sendable {
  /// Applies selectors to past changes, away from the event loops.
  func select(_ events: () -> [CacheEvent]) async -> [CacheEvent]
  /// Runs one step of a replay from the store. Returns false if the client's flow has no room for it.
  func replay(_ step: () async -> Void) async -> Bool
}
