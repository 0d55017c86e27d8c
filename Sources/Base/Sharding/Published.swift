public import Synchronization

/// A value that every request reads and that seldom changes, such as a table of routes.
///
/// Each thread reads a copy of its own, which is good while its generation is the current one. So readers share no
/// lock, and a read that begins after another has seen a change sees it too, on any thread.
public final class Published<Value: Sendable>: Sendable {
  @usableFromInline let original: Mutex<Value>
  /// Counts the changes. It is written only under the lock of `original`.
  @usableFromInline let generation = Atomic(0)
  @usableFromInline let copies = PerThread<(generation: Int, value: Value)?>(nil)

  @inlinable public init(_ value: Value) { original = Mutex(value) }

  @inlinable public var current: Value { read { $0 } }

  /// `body` must not use this object again.
  @inlinable public func read<Result: Sendable>(_ body: (Value) -> Result) -> Result {
    let wanted = generation.load(ordering: .acquiring)
    let result = copies.withOwn { copy in copy.flatMap { $0.generation == wanted ? body($0.value) : nil } }
    if let result { return result }
    return original.withLock { value in
      copies.withOwn { [value] in $0 = (generation.load(ordering: .relaxed), value) }
      return body(value)
    }
  }

  /// The copies are dropped first, so that a large collection is changed in place, and what it held is freed.
  @inlinable public func update(_ change: (inout Value) -> Void) {
    original.withLock { value in
      generation.add(1, ordering: .releasing)
      copies.forEach { $0 = nil }
      change(&value)
    }
  }
}
