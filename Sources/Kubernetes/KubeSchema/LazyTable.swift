internal import Synchronization

/// A table whose elements are made when they are first asked for. Most processes need few of the API's types.
///
/// Invariant: an index always gives the same object. Threads that race may each make one, and all get the first.
package final class LazyTable<Element: AnyObject & Sendable>: Sendable {
  package let count: Int
  /// Each slot is atomic and retains its element, and the buffer itself never changes. `AtomicLazyReference` is
  /// generic, and would look up its metadata at each read.
  nonisolated(unsafe) private let slots: UnsafeMutablePointer<Atomic<UnsafeRawPointer?>>
  private let make: @Sendable (Int) -> Element

  package init(count: Int, make: @escaping @Sendable (Int) -> Element) {
    self.count = count
    self.make = make
    slots = .allocate(capacity: count)
    for index in 0..<count { (slots + index).initialize(to: Atomic(nil)) }
  }

  deinit {
    for index in 0..<count {
      if let element = slots[index].load(ordering: .acquiring) {
        Unmanaged<Element>.fromOpaque(element).release()
      }
    }
    slots.deinitialize(count: count).deallocate()
  }

  package subscript(index: Int) -> Element {
    precondition(index >= 0 && index < count, "the index is in the table")
    return Unmanaged.fromOpaque(slots[index].load(ordering: .acquiring) ?? fill(index)).takeUnretainedValue()
  }

  @inline(never)
  private func fill(_ index: Int) -> UnsafeRawPointer {
    let made = Unmanaged.passRetained(make(index))
    let own = UnsafeRawPointer(made.toOpaque())
    let (_, first) = slots[index].compareExchange(
      expected: nil, desired: own, ordering: .acquiringAndReleasing)
    if first != nil { made.release() }
    return first ?? own
  }
}
