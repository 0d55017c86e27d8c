package import KubeObject

/// Time and chance, as the allocator is given them.
package struct AllocationEnvironment: Sendable {
  package var now: @Sendable () -> Timestamp
  package var makeUID: @Sendable () -> String
  /// Any 64 bits.
  package var random: @Sendable () -> UInt64
  /// Runs the allocator's own tasks; nil for the global executor. A simulation keeps them on its thread.
  package var executor: (any TaskExecutor)?

  package init(
    now: @escaping @Sendable () -> Timestamp, makeUID: @escaping @Sendable () -> String,
    random: @escaping @Sendable () -> UInt64 = { UInt64.random(in: .min ... .max) }
  ) {
    self.now = now
    self.makeUID = makeUID
    self.random = random
  }
}
