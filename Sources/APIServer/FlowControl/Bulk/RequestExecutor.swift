internal import HTTP
internal import KubeAccess
internal import MetricTypes
internal import NIOCore
internal import Synchronization

/// Runs one request: on its event loop until it is moved, and from then on on the workers.
final class RequestExecutor: TaskExecutor, RequestPlacement {
  private enum Place: Comparable {
    case loop, leaseWorkers, workers, finished
  }

  let flow: FlowKey
  /// Set if the work produces a stream for the loop to send.
  let gate: LoopGate?
  /// The bytes of that stream so far, if they are counted.
  let output: Counter?
  private let workers: BulkWorkers
  private let home: MeteredLoop?
  /// It only advances. `workers` counts the request while it is between `loop` and `finished`.
  private let place = Mutex(Place.loop)

  /// - home: nil to begin on the workers.
  init(
    _ workers: BulkWorkers, flow: FlowKey, home: MeteredLoop?, gate: LoopGate? = nil, output: Counter? = nil
  ) {
    self.workers = workers
    self.flow = flow
    self.home = home
    self.gate = gate
    self.output = output
    if home == nil { advance(for: .size) }
  }

  func enqueue(_ job: consuming ExecutorJob) { schedule(UnownedJob(job)) }

  private func schedule(_ job: UnownedJob) {
    let place = place.withLock { $0 }
    guard place == .loop, let home else {
      return (place == .leaseWorkers ? workers.leasePool : workers.pool).enqueue(job, of: self)
    }
    home.loop.execute { [self] in
      if home.run(for: flow, { job.runSynchronously(on: asUnownedTaskExecutor()) }) { return }
      advance(for: .computation)
      schedule(job)
    }
  }

  func move(for reason: RequestWork.Reason) async {
    // A child task may still be on the loop after its sibling has moved the request.
    guard let home, advance(for: reason) || home.loop.inEventLoop else { return }
    // Coming back from another executor always enqueues the task. `Task.yield()` may continue on the same thread.
    await withTaskExecutorPreference(home.executor) {}
  }

  /// Returns whether the place has changed.
  @discardableResult
  private func advance(for reason: RequestWork.Reason) -> Bool {
    let target: Place = flow.isLease && reason == .computation ? .leaseWorkers : .workers
    let previous = place.withLock { exchange(&$0, with: max($0, target)) }
    if previous == .loop { workers.requests.add(1, ordering: .relaxed) }
    return previous < target
  }

  /// Call this once, after the last job.
  func finish() {
    let previous = place.withLock { exchange(&$0, with: .finished) }
    if previous != .loop { workers.requests.subtract(1, ordering: .relaxed) }
  }
}
