internal import DequeModule
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Threads for work that would keep an event loop from its other requests, such as encoding a long list.
///
/// `Task.yield()` is not enough on a loop: NIO reads from its sockets only when it has no task left. Each user has
/// one lane for each loop. A lane runs for up to about 4 ms, and continues only after its loop has sent what it
/// produced and has read from its sockets. So a user with a thousand lists weighs as much as a user with one.
package final class BulkWorkers: Sendable {
  private struct Key: Hashable {
    let user: String
    let loop: ObjectIdentifier
  }

  private let pool: NIOThreadPool
  private let gates: [ObjectIdentifier: LoopGate]
  private let lanes = Mutex<[Key: (lane: Lane, tasks: Int)]>([:])

  package init(_ group: any EventLoopGroup) {
    let loops = Array(group.makeIterator())
    gates = Dictionary(uniqueKeysWithValues: loops.map { (ObjectIdentifier($0), LoopGate($0)) })
    // Some work can't be interrupted, such as a list in YAML. One user's must leave threads for the others.
    pool = NIOThreadPool(numberOfThreads: 2 * loops.count)
    pool.start()
  }

  /// Runs `body` in the user's lane of the current event loop.
  package func run<Value, Failure>(
    for user: String, _ body: () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    guard let loop = MultiThreadedEventLoopGroup.currentEventLoop, let gate = gates[ObjectIdentifier(loop)]
    else { return try await body() }
    let key = Key(user: user, loop: ObjectIdentifier(loop))
    let lane = lanes.withLock { lanes in
      let known = lanes[key] ?? (Lane(pool, gate), 0)
      lanes[key] = (known.lane, known.tasks + 1)
      return known.lane
    }
    defer {
      lanes.withLock { lanes in
        lanes[key]?.tasks -= 1
        if lanes[key]?.tasks == 0 { lanes[key] = nil }
      }
    }
    return try await withTaskExecutorPreference(lane, operation: body)
  }

  /// Call this after the last connection has closed, and before the event loops stop.
  package func shutDown() async {
    for _ in 0..<500 where lanes.withLock({ !$0.isEmpty }) || gates.values.contains(where: \.isBusy) {
      try? await Task.sleep(for: .milliseconds(10))
    }
    try? await pool.shutdownGracefully()
  }
}

/// Runs its jobs one after the other, in slices.
private final class Lane: TaskExecutor {
  private static let slice = TimeAmount.milliseconds(4)

  private let pool: NIOThreadPool
  private let gate: LoopGate
  /// A lane is active while it is in the pool or at the gate.
  private let state = Mutex((jobs: Deque<UnownedJob>(), isActive: false))

  init(_ pool: NIOThreadPool, _ gate: LoopGate) {
    self.pool = pool
    self.gate = gate
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    let wasActive = state.withLock { state in
      defer { state.isActive = true }
      state.jobs.append(job)
      return state.isActive
    }
    if !wasActive { proceed() }
  }

  private func proceed() {
    let hasJobs = state.withLock { state in
      state.isActive = !state.jobs.isEmpty
      return state.isActive
    }
    guard hasJobs else { return }
    pool.submit { [self] _ in
      let end = NIODeadline.now() + Self.slice
      while let job = state.withLock({ $0.jobs.popFirst() }) {
        job.runSynchronously(on: asUnownedTaskExecutor())
        if NIODeadline.now() >= end { break }
      }
      gate.pass { self.proceed() }
    }
  }
}

/// Holds lanes back until their event loop has run out of tasks, and so has read from its sockets.
private final class LoopGate: Sendable {
  private let loop: any EventLoop
  /// The lanes whose output the loop has yet to send, and those that wait for the gate to open.
  private let state = Mutex<(arriving: Int, held: [@Sendable () -> Void])>((0, []))

  init(_ loop: any EventLoop) { self.loop = loop }

  var isBusy: Bool { state.withLock { $0.arriving > 0 || !$0.held.isEmpty } }

  func pass(_ proceed: @escaping @Sendable () -> Void) {
    state.withLock { $0.arriving += 1 }
    // Twice, because a write on the loop schedules its flush as another task.
    loop.execute { self.loop.execute { self.hold(proceed) } }
  }

  private func hold(_ proceed: @escaping @Sendable () -> Void) {
    let isLast = state.withLock { state in
      state.arriving -= 1
      state.held.append(proceed)
      return state.arriving == 0
    }
    guard isLast else { return }
    // The loop waits for a timer in the same call that reports its sockets.
    loop.scheduleTask(in: .microseconds(20)) {
      let released = self.state.withLock { $0.arriving == 0 ? exchange(&$0.held, with: []) : [] }
      for proceed in released { proceed() }
    }
  }
}
