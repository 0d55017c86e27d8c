import LMDB
package import NIOPosix
import Synchronization

#if canImport(Glibc)
  import Glibc
#else
  import Musl
#endif

/// Runs work that blocks. The simulator has one without threads.
package protocol BlockingPool: Sendable {
  /// The work is told `.cancelled` if the pool has shut down.
  func submit(_ work: @escaping @Sendable (NIOThreadPool.WorkItemState) -> Void)
}

extension NIOThreadPool: BlockingPool {}

/// The threads for work that would hold up an event loop. Each kind has its own, so that much of one doesn't
/// hold up the others.
package final class WorkerPools: Sendable {
  /// Ranges of many pages, txns over ranges, lists of leases.
  package let reads: any BlockingPool
  /// What watches catch up with.
  package let history: any BlockingPool
  /// Hashes of the whole keyspace.
  package let hashes: any BlockingPool
  /// Snapshots for clients.
  package let snapshots: any BlockingPool
  /// Hashing and verifying passwords.
  package let passwords: any BlockingPool
  /// Reads of data that is not cached. Its threads are the requests that the disk can have at a time.
  package let prefetches: any BlockingPool
  /// Returns how often the process has waited for the disk in a page fault. If it is nil, nothing is prefetched.
  let majorFaults: (@Sendable () -> Int)?

  package convenience init() {
    // Under a limit on address space, the stacks of threads that start later may not fit.
    let majorFaults = AddressSpace.remaining() == nil ? Self.processMajorFaults : nil
    self.init(prefetches: BackgroundPool(threads: 16), majorFaults: majorFaults) { threads in
      let pool = NIOThreadPool(numberOfThreads: threads)
      pool.start()
      return pool
    }
  }

  package convenience init(all pool: any BlockingPool, majorFaults: (@Sendable () -> Int)? = nil) {
    self.init(prefetches: pool, majorFaults: majorFaults) { _ in pool }
  }

  private init(
    prefetches: any BlockingPool, majorFaults: (@Sendable () -> Int)?,
    _ makePool: (_ threads: Int) -> any BlockingPool
  ) {
    reads = makePool(2)
    history = makePool(1)
    hashes = makePool(1)
    snapshots = makePool(2)
    passwords = makePool(2)
    self.prefetches = prefetches
    self.majorFaults = majorFaults
  }

  package func shutdown() async {
    for case let pool as NIOThreadPool in [reads, history, hashes, snapshots, passwords] {
      try? await pool.shutdownGracefully()
    }
    await (prefetches as? BackgroundPool)?.shutdown()
  }

  private static let processMajorFaults: @Sendable () -> Int = {
    var usage = rusage()
    // RUSAGE_SELF, whose type differs between C libraries.
    getrusage(0, &usage)
    return usage.ru_majflt
  }
}

/// A pool that starts its threads for its first work, since a member whose data is cached has none.
///
/// The threads have a low priority. The kernel's read-ahead runs on the thread that faults, and 16 of them would
/// take most of the processors from the event loops.
private final class BackgroundPool: BlockingPool {
  private let pool: NIOThreadPool
  /// Whether it was started or shut down. The lock keeps a start from following the shutdown, which would trap.
  private let isUsed = Mutex(false)
  /// PRIO_PROCESS, which on Linux is the calling thread. `CScheduling` adds a raised priority of the process.
  private let niceness = max(getpriority(0, 0), 0) + 10

  init(threads: Int) {
    pool = NIOThreadPool(numberOfThreads: threads)
  }

  func submit(_ work: @escaping @Sendable (NIOThreadPool.WorkItemState) -> Void) {
    isUsed.withLock { if !exchange(&$0, with: true) { pool.start() } }
    pool.submit { [niceness] state in
      // Cancelled work may run on the caller's thread.
      if case .active = state { setpriority(0, 0, niceness) }
      work(state)
    }
  }

  func shutdown() async {
    isUsed.withLock { $0 = true }
    try? await pool.shutdownGracefully()
  }
}
