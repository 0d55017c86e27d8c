internal import Synchronization

/// A number that only grows.
package final class Counter: Sendable {
  private let value = Atomic<UInt64>(0)

  package init() {}

  package func add(_ amount: UInt64 = 1) {
    value.wrappingAdd(amount, ordering: .relaxed)
  }

  package var current: UInt64 { value.load(ordering: .relaxed) }
}
