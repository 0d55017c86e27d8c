internal import MetricTypes
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Threads that run jobs in the turns that a `TurnQueue` gives to their flows.
final class FairPool: Sendable {
  private typealias Job = (job: UnownedJob, executor: RequestExecutor)

  /// A turn begins no job after this time. A job is never interrupted.
  private static let turn = TimeAmount.milliseconds(4)
  /// Nor after so much output. Joining cached items takes a worker almost no time, and the event loop must then encrypt
  /// and send them. In 4 ms, a hundred lists would leave it a tenth of a second of work.
  private static let turnBytes = UInt64(BulkRequest.pieceBytes)

  private let threads: NIOThreadPool
  /// Each turn that it counts is in `threads` or at a gate. No job runs under the lock.
  private let queue: Mutex<TurnQueue<Job>>

  init(cores: Int, threads count: Int) {
    queue = Mutex(TurnQueue(cores: cores))
    threads = NIOThreadPool(numberOfThreads: count)
    threads.start()
  }

  var isIdle: Bool { queue.withLock { $0.isIdle } }

  func enqueue(_ job: UnownedJob, of executor: RequestExecutor) {
    begin(queue.withLock { $0.append((job, executor), to: executor.flow) }, of: executor.flow)
  }

  func shutDown() async { try? await threads.shutdownGracefully() }

  private func begin(_ turns: Int, of flow: FlowKey) {
    for _ in 0..<turns { threads.submit { _ in self.runTurn(of: flow) } }
  }

  private func runTurn(of flow: FlowKey) {
    let end = NIODeadline.now() + Self.turn
    var gates: [LoopGate] = []
    var bytes: UInt64 = 0
    while let (job, executor) = queue.withLock({ $0.popFirst(of: flow) }) {
      let before = executor.output?.current ?? 0
      job.runSynchronously(on: executor.asUnownedTaskExecutor())
      bytes += (executor.output?.current ?? 0) - before
      if let gate = executor.gate, !gates.contains(where: { $0 === gate }) { gates.append(gate) }
      if bytes >= Self.turnBytes || NIODeadline.now() >= end { break }
    }
    endTurn(of: flow, after: gates[...])
  }

  private func endTurn(of flow: FlowKey, after gates: ArraySlice<LoopGate>) {
    guard let gate = gates.first else { return begin(queue.withLock { $0.endTurn(of: flow) }, of: flow) }
    gate.pass { self.endTurn(of: flow, after: gates.dropFirst()) }
  }
}
