internal import Synchronization

/// A table whose elements are made when they are first asked for. Most processes need few of the API's types.
///
/// Invariant: an index always gives the same object. Threads that race may each make one, and all get the first.
package final class LazyTable<Element: AnyObject & Sendable>: Sendable {
  package let count: Int
  /// Each slot is atomic, and the buffer itself never changes.
  nonisolated(unsafe) private let slots: UnsafeMutablePointer<AtomicLazyReference<Element>>
  private let make: @Sendable (Int) -> Element

  package init(count: Int, make: @escaping @Sendable (Int) -> Element) {
    self.count = count
    self.make = make
    slots = .allocate(capacity: count)
    for index in 0..<count { (slots + index).initialize(to: AtomicLazyReference()) }
  }

  deinit { slots.deinitialize(count: count).deallocate() }

  package subscript(index: Int) -> Element {
    precondition(index >= 0 && index < count, "the index is in the table")
    return slots[index].load() ?? slots[index].storeIfNil(make(index))
  }
}
