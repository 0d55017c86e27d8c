internal import KubeAccess
package import MetricTypes
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Threads for work that would keep an event loop from its other requests, shared fairly among flows.
///
/// `Task.yield()` is not enough on a loop: NIO reads from its sockets only when it has no task left.
package final class BulkWorkers: Sendable {
  let pool: FairPool
  /// For Leases that must leave their loop, as when an admission policy matches them.
  let leasePool = FairPool(cores: 1, threads: 2)
  /// The requests that have moved to the workers, and have not finished.
  let requests = Atomic(0)
  private let loops: [MeteredLoop]

  package init(_ group: any EventLoopGroup, cores: Int) {
    loops = group.makeIterator().map(MeteredLoop.init)
    // Some jobs take seconds, such as compiling a pattern. With spare threads, the kernel shares the cores between
    // those and the turns of other flows.
    pool = FairPool(cores: cores, threads: 2 * cores + 4)
  }

  private var currentLoop: MeteredLoop? {
    let current = MultiThreadedEventLoopGroup.currentEventLoop
    return loops.first { $0.loop === current }
  }

  /// Runs a request on the current event loop, until it calls `RequestWork.offload` or its flow exceeds the
  /// `LoopBudget`. A small request thus crosses no thread.
  package func serve<Value, Failure>(
    for flow: FlowKey, _ body: () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let executor = RequestExecutor(self, flow: flow, home: currentLoop)
    defer { executor.finish() }
    // `TaskLocal.withValue` loses the type of an error.
    return try await RequestWork.$placement.withValue(executor) { () async -> Result<Value, Failure> in
      do throws(Failure) {
        return .success(try await withTaskExecutorPreference(executor, operation: body))
      } catch {
        return .failure(error)
      }
    }.get()
  }

  /// Runs all of `body` on the workers. If it is called on an event loop, each turn ends only after that loop has
  /// sent the output and has read from its sockets. `body` counts the bytes of that output in `output`.
  package func run<Value, Failure>(
    for flow: FlowKey, output: Counter? = nil, _ body: () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let executor = RequestExecutor(self, flow: flow, home: nil, gate: currentLoop?.gate, output: output)
    defer { executor.finish() }
    return try await withTaskExecutorPreference(executor, operation: body)
  }

  /// Call this after the last connection has closed, and before the event loops stop.
  package func shutDown() async {
    for _ in 0..<500 where requests.load(ordering: .relaxed) > 0 || !pool.isIdle {
      try? await Task.sleep(for: .milliseconds(10))
    }
    await pool.shutDown()
    await leasePool.shutDown()
  }
}
