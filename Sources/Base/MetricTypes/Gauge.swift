internal import Synchronization

/// A number that goes up and down, and may be used as a bound.
package final class Gauge: Sendable {
  private let value = Atomic<Int64>(0)

  package init() {}

  package func add(_ amount: Int64) {
    value.wrappingAdd(amount, ordering: .relaxed)
  }

  package var current: Int64 { value.load(ordering: .relaxed) }

  /// Takes one of `limit` places; false when none is free. `leave` gives it back.
  package func enter(limit: Int) -> Bool {
    let now = value.wrappingAdd(1, ordering: .relaxed).newValue
    if now <= Int64(limit) { return true }
    leave()
    return false
  }

  package func leave() {
    value.wrappingSubtract(1, ordering: .relaxed)
  }
}
