internal import HTTP
internal import Host
internal import NIOCore

/// An event loop that measures the steps of its requests against a `LoopBudget`.
///
/// `@unchecked Sendable`: the state belongs to `loop`.
final class MeteredLoop: @unchecked Sendable {
  let loop: any EventLoop
  let executor: LoopTaskExecutor
  let gate: LoopGate
  private var budget = LoopBudget()
  /// A recent reading of both clocks. Only CPU time is charged, since a preempted thread is no flow's fault, but
  /// that clock is too expensive to read at each step.
  private var reading: (time: UInt64, cpu: UInt64) = (0, 0)

  init(_ loop: any EventLoop) {
    self.loop = loop
    executor = LoopTaskExecutor(loop)
    gate = LoopGate(loop)
  }

  /// Returns false, without running the step, if the flow has spent its allowance.
  func run(for flow: FlowKey, _ step: () -> Void) -> Bool {
    loop.assertInEventLoop()
    let start = Clocks.monotonicNanoseconds()
    guard budget.admits(flow, at: start) else { return false }
    if start - reading.time > LoopBudget.slowStep / 2 { reading = (start, Clocks.threadCPUNanoseconds()) }
    step()
    let end = Clocks.monotonicNanoseconds()
    guard end - start >= LoopBudget.slowStep else { return true }
    let (used, beforeStep) = (Clocks.threadCPUNanoseconds() - reading.cpu, start - reading.time)
    budget.charge(flow, step: used - min(used, beforeStep), at: end)
    return true
  }
}
