import Keyspace
import NIOCore
import Raft
import WriteAheadLog

@testable import Member

/// A `SteppedPlatform` on which work can take time or fail, and whose workers finish their jobs before they stop.
struct InterceptingPlatform: Platform {
  private struct DrainingWorker<Job: Sendable>: Worker {
    let worker: any Worker<Job>
    let platform: SteppedPlatform

    func submit(_ job: Job) { worker.submit(job) }

    func stop() {
      platform.run()
      worker.stop()
    }
  }

  let base: SteppedPlatform
  /// The milliseconds that pass before each reading of the clock.
  var tick: Int64?
  var moveFailure: (any Error)?
  let batches = Recorder<[LogIndex]>()

  var network: any PeerNetwork { base.network }

  var eventLoop: any EventLoop {
    if let tick { base.run(milliseconds: tick) }
    return base.eventLoop
  }

  func startWorker<Job: Sendable>(
    _ name: String, handle: @escaping ([Job]) -> WorkerPause?
  ) -> any Worker<Job> {
    DrainingWorker(worker: base.startWorker(name, handle: handle), platform: base)
  }

  func openLog(
    directory: String, options: LogOptions
  ) throws(LogError) -> (log: WriteAheadLog, recovered: RecoveredLog) {
    try base.openLog(directory: directory, options: options)
  }

  func moveLog(_ directory: String, to target: String) throws {
    if let moveFailure { throw moveFailure }
    try base.moveLog(directory, to: target)
  }

  func makeCheckpointer(_ work: Checkpointing) -> any Checkpointer { base.makeCheckpointer(work) }
  func makeSnapshotSender(_ source: SnapshotSource) -> any SnapshotSender { base.makeSnapshotSender(source) }
  func applied(_ entries: [Entry], _ batch: AppliedBatch) { batches.add(entries.map(\.index)) }
  func sends(_ message: Message, to peer: MemberID) {}
  func shutDown() async {}
}
