internal import CScheduling
public import Synchronization

/// One value for each thread that uses it, so that threads on different cores do not wait for each other.
///
/// Each value still has a lock, because another thread may visit it, and because threads share values when there are
/// very many. That lock is nearly always free, and stays in its own core's cache.
///
/// The type is public and inlinable so that it is specialized: every request to the API server uses several.
public final class PerThread<Value: Sendable>: Sendable {
  @usableFromInline final class Shard: Sendable {
    @usableFromInline let value: Mutex<Value>
    /// Keeps the next allocation out of the value's cache line.
    @usableFromInline let padding: (Int, Int, Int, Int, Int, Int, Int) = (0, 0, 0, 0, 0, 0, 0)

    @inlinable init(_ value: Value) { self.value = Mutex(value) }
  }

  /// Invariant: a slot is filled at most once.
  @usableFromInline nonisolated(unsafe) let slots: UnsafeMutablePointer<AtomicLazyReference<Shard>>
  @usableFromInline let initial: Value

  /// Each thread's value begins as `initial`.
  @inlinable public init(_ initial: Value) {
    self.initial = initial
    slots = .allocate(capacity: ThreadSlot.count)
    for index in 0..<ThreadSlot.count { (slots + index).initialize(to: AtomicLazyReference()) }
  }

  @inlinable deinit { slots.deinitialize(count: ThreadSlot.count).deallocate() }

  /// Runs `body` with the calling thread's value. It must not use this object again.
  @inlinable public func withOwn<Result: Sendable>(_ body: (inout Value) -> Result) -> Result {
    let slot = slots + ThreadSlot.current
    let shard = slot.pointee.load() ?? slot.pointee.storeIfNil(Shard(initial))
    return shard.value.withLock { body(&$0) }
  }

  /// Visits the values one after the other, so they are not all from one instant.
  @inlinable public func forEach(_ body: (inout Value) -> Void) {
    for index in 0..<ThreadSlot.count { (slots + index).pointee.load()?.value.withLock { body(&$0) } }
  }

  /// Combines the values, beginning with the initial one.
  @inlinable public func merged(by merge: (inout Value, Value) -> Void) -> Value {
    var total = initial
    forEach { merge(&total, $0) }
    return total
  }
}

@usableFromInline enum ThreadSlot {
  @inlinable static var count: Int { 64 }

  @usableFromInline static var current: Int { Int(tern_thread_number()) % count }
}
