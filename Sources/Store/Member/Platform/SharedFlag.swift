internal import Synchronization

/// A Boolean that one thread sets and others poll. It orders no other memory, so it cannot publish data.
package final class SharedFlag: Sendable {
  private let value = Atomic(false)

  package init() {}

  package var isSet: Bool { value.load(ordering: .relaxed) }

  func set(to isSet: Bool = true) { value.store(isSet, ordering: .relaxed) }
}
