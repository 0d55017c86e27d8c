internal import Host
internal import KubeTypes
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Keeps the last `ZoneSnapshot` in a file. It is a cache: losing it costs nothing while an API server is reachable.
///
/// `@unchecked Sendable`: the state belongs to the loop.
final class ZoneFile: @unchecked Sendable {
  /// The pause after a write is so many times its duration, which bounds its share of the CPU.
  private static let pauseFactor: Int64 = 50

  private let path: String
  private let loop: any EventLoop
  private let logger: Logger
  private let thread = NIOThreadPool(numberOfThreads: 1)
  private var savedVersion: Int?
  private var nextWrite = NIODeadline.distantPast

  init(in directory: String, on loop: any EventLoop, logger: Logger) {
    path = directory + "/zone.json"
    self.loop = loop
    self.logger = logger
    thread.start()
  }

  func close() async { try? await thread.shutdownGracefully() }

  func read() -> [[PackedObject]]? {
    (try? SmallFile.read(path, limit: ZoneSnapshot.sizeLimit)).flatMap(ZoneSnapshot.lists(in:))
  }

  func saveIfDue(_ server: NameServer) {
    guard server.isSynced, !server.needsSavedConfiguration, server.version != savedVersion,
      loop.now >= nextWrite
    else { return }
    let (snapshot, version, start) = (server.snapshot, server.version, loop.now)
    nextWrite = .distantFuture
    thread.runIfActive(eventLoop: loop) { [path] in
      try SmallFile.replace(path, with: snapshot.encoded(), mode: 0o600)
    }
    .whenComplete { [self] result in
      switch result {
      case .success:
        savedVersion = version
        nextWrite = loop.now + min((loop.now - start) * Self.pauseFactor, .seconds(30))
      case .failure(let error):
        logger.warning("\(error); after a restart, the cluster's names will need an API server")
        nextWrite = loop.now + .minutes(5)
      }
    }
  }
}
