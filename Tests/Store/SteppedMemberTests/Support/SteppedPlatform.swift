import Keyspace
import NIOCore
import NIOEmbedded
import Raft
import WriteAheadLog

@testable import Member

/// Runs a member on the test's thread, in virtual time. Unlike in the simulator nothing is random and no work takes
/// time, so a test can demand an exact reaction at an exact moment.
final class SteppedPlatform: Platform, @unchecked Sendable {
  let loop = EmbeddedEventLoop()
  let sockets: ScriptedNetwork
  let snapshots = RecordingSnapshotSender()
  var applyDelay: Duration?
  private(set) var checkpointer: SteppedCheckpointer?
  private(set) var log: WriteAheadLog?
  /// The last of each that the member has reported for the simulator's checks.
  private(set) var reported: (sent: Message?, received: Message?, readBack: LogIndex?)
  /// The names of the workers that do nothing for now.
  var held: Set<String> = [] {
    didSet {
      for worker in workers { worker.resume() }
      loop.run()
    }
  }
  fileprivate(set) var stopped: Set<String> = []
  /// How often each worker has been called.
  fileprivate(set) var calls: [String: Int] = [:]
  private var workers: [(resume: () -> Void, end: () -> Void)] = []

  init() {
    sockets = ScriptedNetwork(loop)
    loop.advanceTime(by: .seconds(1000))
  }

  var eventLoop: any EventLoop { loop }
  var network: any PeerNetwork { sockets }

  func run(milliseconds: Int64 = 0) { loop.advanceTime(by: .milliseconds(milliseconds)) }

  /// Releases all that could keep a member's files open.
  func end() {
    for worker in exchange(&workers, with: []) { worker.end() }
    sockets.end()
    snapshots.orders = []
    checkpointer = nil
    try? loop.syncShutdownGracefully()
    try? log?.close()
  }

  func startWorker<Job: Sendable>(_ name: String, handle: @escaping ([Job]) -> WorkerPause?) -> any Worker<
    Job
  > {
    let worker = SteppedWorker(name, self, handle)
    workers.append((worker.resume, worker.stop))
    return worker
  }

  func openLog(directory: String, options: LogOptions) throws(LogError) -> (
    log: WriteAheadLog, recovered: RecoveredLog
  ) {
    var options = options
    // Filling a spare segment sleeps in real time.
    options.spareSegments = 0
    try? log?.close()
    let opened = try WriteAheadLog.open(directory: directory, options: options)
    log = opened.log
    return opened
  }

  func moveLog(_ directory: String, to target: String) throws { try Quarantine.move(directory, to: target) }

  func makeCheckpointer(_ checkpointing: Checkpointing) -> any Checkpointer {
    let made = SteppedCheckpointer(checkpointing)
    checkpointer = made
    return made
  }

  func makeSnapshotSender(_ source: SnapshotSource) -> any SnapshotSender { snapshots }
  func applied(_ entries: [Entry], _ batch: AppliedBatch) {}
  func sends(_ message: Message, to peer: MemberID) { reported.sent = message }
  func receives(_ message: Message, from peer: MemberID) { reported.received = message }
  func readsBack(through index: LogIndex) { reported.readBack = index }
  func shutDown() async {}
}

private final class SteppedWorker<Job: Sendable>: Worker, @unchecked Sendable {
  private let name: String
  private let platform: SteppedPlatform
  private var handle: (([Job]) -> WorkerPause?)?
  private var jobs: [Job] = []
  private var pause: (end: NIODeadline, endsWithJob: Bool)?

  init(_ name: String, _ platform: SteppedPlatform, _ handle: @escaping ([Job]) -> WorkerPause?) {
    (self.name, self.platform, self.handle) = (name, platform, handle)
  }

  func submit(_ job: Job) {
    guard handle != nil else { return }
    jobs.append(job)
    resume()
  }

  func resume() { platform.loop.execute { self.work() } }

  func stop() {
    platform.stopped.insert(name)
    (handle, jobs) = (nil, [])
  }

  private func work() {
    let now = platform.loop.now
    let isDue = pause.map { now >= $0.end || $0.endsWithJob && !jobs.isEmpty } ?? !jobs.isEmpty
    guard let handle, isDue, !platform.held.contains(name) else { return }
    platform.calls[name, default: 0] += 1
    pause = handle(exchange(&jobs, with: [])).map {
      (now + .milliseconds(Int64($0.milliseconds)), $0.endsWithJob)
    }
    if let pause { platform.loop.scheduleTask(deadline: pause.end) { self.work() } }
  }
}

/// Counts the requests for a checkpoint, and leaves making one to the test.
final class SteppedCheckpointer: Checkpointer, @unchecked Sendable {
  let checkpointing: Checkpointing
  var requests = 0
  var hasCapacity = true

  init(_ checkpointing: Checkpointing) { self.checkpointing = checkpointing }

  func want() { requests += 1 }
  func awaitCapacity() -> Bool { hasCapacity }
  func endWaiting() {}
  func whilePaused(_ body: () throws -> Void) throws { try body() }
  func stop() {}
}

final class RecordingSnapshotSender: SnapshotSender, @unchecked Sendable {
  var orders: [(order: SnapshotOrder, completion: () -> Void)] = []

  func send(_ order: SnapshotOrder, completion: @escaping @Sendable () -> Void) {
    orders.append((order, completion))
  }
}
