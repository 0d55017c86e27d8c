package import Keyspace
package import NIOCore
package import Raft
package import WriteAheadLog

/// What a member runs on: the threads, sockets, disk and clock of a process, or those of a simulation. The
/// member's consensus, log and peer I/O all go through it.
package protocol Platform: Sendable {
  /// The consensus loop's own. Its `now` is the member's clock: monotonic, in the member's own time.
  var eventLoop: any EventLoop { get }
  var network: any PeerNetwork { get }
  /// For tests: how much later a member that is not the leader applies committed entries, unless one of its own
  /// clients waits for them. The default is nil, for no delay.
  var applyDelay: Duration? { get }

  /// Starts a worker. `handle` runs apart from the event loop, one call at a time, with the jobs that have
  /// been gathered since the last call, in the order of their submission.
  func startWorker<Job: Sendable>(
    _ name: String, handle: @escaping ([Job]) -> WorkerPause?
  ) -> any Worker<Job>

  func openLog(
    directory: String, options: LogOptions
  ) throws(LogError) -> (log: WriteAheadLog, recovered: RecoveredLog)

  /// Moves a log that is not open to another place on the same disk; nothing, where there is none.
  func moveLog(_ directory: String, to target: String) throws

  func makeCheckpointer(_ checkpointing: Checkpointing) -> any Checkpointer
  func makeSnapshotSender(_ source: SnapshotSource) -> any SnapshotSender

  /// Reports applied entries and their results, on the apply worker, so that a test can check that all
  /// members agree.
  func applied(_ entries: [Entry], _ batch: AppliedBatch)

  /// Reports a message before it is sent, on the event loop, so that a test can check what members promise.
  /// The message is dropped if there is no connection.
  func sends(_ message: Message, to peer: MemberID)

  /// Reports a message just before Raft gets it, on the event loop.
  func receives(_ message: Message, from peer: MemberID)

  /// Reports the last committed entry that is about to be read back from the log, on the event loop.
  func readsBack(through index: LogIndex)

  /// Ends what it started; workers have been stopped before.
  func shutDown() async
}

extension Platform {
  package var applyDelay: Duration? { nil }

  package func receives(_ message: Message, from peer: MemberID) {}

  package func readsBack(through index: LogIndex) {}
}

/// When a worker's handler wants to be called again, with what came meanwhile or with nothing.
package struct WorkerPause: Sendable {
  package var milliseconds: Int
  /// It is called as soon as a job comes; else only after the time, since it can do nothing before.
  package var endsWithJob: Bool

  package init(milliseconds: Int, endsWithJob: Bool = false) {
    self.milliseconds = milliseconds
    self.endsWithJob = endsWithJob
  }
}

package protocol Worker<Job>: Sendable {
  associatedtype Job: Sendable

  /// Jobs submitted after `stop` are dropped.
  func submit(_ job: Job)
  /// Lets the handler finish what was submitted, and waits for its end.
  func stop()
}
