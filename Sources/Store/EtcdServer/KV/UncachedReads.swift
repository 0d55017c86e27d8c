import Keyspace
import NIOCore
import Synchronization

/// Decides which reads may have to wait for the disk, and so must not start on an event loop.
///
/// Asking the kernel whether a page is cached would cost every read a system call, and LMDB follows its pages
/// without asking. So the evidence is the process's count of major page faults. While that rises, a read is first
/// prefetched on another thread, unless its key was prefetched lately.
final class UncachedReads: Sendable {
  /// How often the count is read, and for how long a rise is remembered, in nanoseconds.
  private static let period: UInt64 = 1_000_000
  private static let memory: UInt64 = 250_000_000
  /// A rise is also forgotten after this many reads. A prefetch doubles a read's CPU time, which is too much to pay
  /// for a rare fault.
  private static let memoryReads = 1024
  private static let slots = 1 << 16

  private let majorFaults: (@Sendable () -> Int)?
  private let lastCount = Atomic(0)
  private let nextLook = Atomic<UInt64>(0)
  private let activeUntil = Atomic<UInt64>(0)
  private let readsLeft = Atomic(0)
  /// Hashes of the reads that were prefetched. It is empty until the first one.
  private let recent = Mutex<[UInt32]>([])
  /// The prefetches that have not finished.
  let waiting = Atomic(0)

  /// Without `majorFaults`, every read counts as cached.
  init(majorFaults: (@Sendable () -> Int)?) {
    self.majorFaults = majorFaults
    lastCount.store(majorFaults?() ?? 0, ordering: .relaxed)
  }

  /// Returns whether the process has lately waited for the disk. Call it once for each read.
  func isActive(at time: NIODeadline) -> Bool {
    let now = time.uptimeNanoseconds
    if now >= nextLook.load(ordering: .relaxed), let count = majorFaults?() {
      nextLook.store(now + Self.period, ordering: .relaxed)
      if lastCount.exchange(count, ordering: .relaxed) != count {
        readsLeft.store(Self.memoryReads, ordering: .relaxed)
        activeUntil.store(now + Self.memory, ordering: .relaxed)
      }
    }
    return now < activeUntil.load(ordering: .relaxed)
      && readsLeft.wrappingSubtract(1, ordering: .relaxed).oldValue > 0
  }

  func wasPrefetched(_ query: RangeQuery, at now: NIODeadline) -> Bool {
    let (slot, tag) = Self.place(of: query, at: now)
    return recent.withLock { !$0.isEmpty && $0[slot] == tag }
  }

  func recordPrefetch(_ query: RangeQuery, at now: NIODeadline) {
    let (slot, tag) = Self.place(of: query, at: now)
    recent.withLock {
      if $0.isEmpty { $0 = [UInt32](repeating: 0, count: Self.slots) }
      $0[slot] = tag
    }
  }

  /// The hash changes every 17 s, because the kernel may have evicted the pages by then.
  private static func place(of query: RangeQuery, at now: NIODeadline) -> (slot: Int, tag: UInt32) {
    var hasher = Hasher()
    hasher.combine(query)
    hasher.combine(now.uptimeNanoseconds >> 34)
    let hash = hasher.finalize()
    return (hash & (slots - 1), UInt32(truncatingIfNeeded: hash >> 32) | 1)
  }
}
