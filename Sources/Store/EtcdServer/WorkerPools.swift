package import NIOPosix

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

  package convenience init() {
    self.init { threads in
      let pool = NIOThreadPool(numberOfThreads: threads)
      pool.start()
      return pool
    }
  }

  package convenience init(all pool: any BlockingPool) {
    self.init { _ in pool }
  }

  private init(_ makePool: (_ threads: Int) -> any BlockingPool) {
    reads = makePool(2)
    history = makePool(1)
    hashes = makePool(1)
    snapshots = makePool(2)
    passwords = makePool(2)
  }

  package func shutdown() async {
    for case let pool as NIOThreadPool in [reads, history, hashes, snapshots, passwords] {
      try? await pool.shutdownGracefully()
    }
  }
}
