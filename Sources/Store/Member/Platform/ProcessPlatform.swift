internal import CScheduling
internal import Host
package import Keyspace
package import Logging
package import NIOCore
internal import NIOPosix
package import Raft
internal import Sockets
package import WriteAheadLog

/// The threads, sockets, disk and clock of this process.
package final class ProcessPlatform: Platform {
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  /// Snapshots have their own threads, because a slow receiver occupies one for long.
  private let snapshotPool = NIOThreadPool(numberOfThreads: 2)
  package let eventLoop: any EventLoop
  package let network: any PeerNetwork
  package let applyDelay: Duration?
  private let peerTLS: PeerTLS?

  /// `logger` hears of peers that cannot be dialed because only one side uses TLS. Without an
  /// `applyDelay`, that of `TestDelay` is used.
  package init(peerTLS: PeerTLS? = nil, logger: Logger? = nil, applyDelay: Duration? = nil) {
    self.applyDelay = applyDelay ?? TestDelay.duration
    self.peerTLS = peerTLS
    network = SocketNetwork(tls: peerTLS, logger: logger)
    eventLoop = group.next()
    group.joinHeartbeat()
    eventLoop.execute {
      SignalStack.install()
      // This thread sends heartbeats, so it asks to be scheduled promptly. On a busy machine it could
      // otherwise wait for a processor until the peers start an election. It still works if the kernel
      // refuses.
      _ = tern_run_soon()
    }
    snapshotPool.start()
  }

  package func startWorker<Job: Sendable>(
    _ name: String, handle: @escaping ([Job]) -> WorkerPause?
  ) -> any Worker<Job> {
    BatchWorker(name: name, handle: handle)
  }

  package func openLog(
    directory: String, options: LogOptions
  ) throws(LogError) -> (log: WriteAheadLog, recovered: RecoveredLog) {
    try WriteAheadLog.open(directory: directory, options: options)
  }

  package func moveLog(_ directory: String, to target: String) throws {
    try Quarantine.move(directory, to: target)
  }

  package func makeCheckpointer(_ checkpointing: Checkpointing) -> any Checkpointer {
    CheckpointThread(checkpointing)
  }

  package func makeSnapshotSender(_ source: SnapshotSource) -> any SnapshotSender {
    SnapshotExchange(source, pool: snapshotPool, tls: peerTLS)
  }

  package func applied(_ entries: [Entry], _ batch: AppliedBatch) {}

  package func sends(_ message: Message, to peer: MemberID) {}

  package func shutDown() async {
    try? await snapshotPool.shutdownGracefully()
    try? await group.shutdownGracefully()
  }
}
