internal import CLinux
internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Tells the followers of logs when a file in their directory changes.
///
/// All share one inotify instance, because root has only 128 of them by default, for the node and its pods.
final class LogWatcher: Sendable {
  struct Subscription: Hashable {
    fileprivate let watch: Int32
    fileprivate let id: Int
  }

  /// `wasClosed` says that a writer has closed a file, as the runtime does when a container ends.
  typealias Observer = @Sendable (_ wasClosed: Bool) -> Void

  private struct State {
    var observers: [Int32: [Int: Observer]] = [:]
    var nextID = 0
    var channel: (any Channel)?
  }

  private let descriptor: Int32
  private let state = Mutex(State())

  private init(descriptor: Int32) { self.descriptor = descriptor }

  deinit { close(descriptor) }

  /// Returns nil if the system has no inotify instance left.
  static func start(on loop: any EventLoop) async -> LogWatcher? {
    let descriptor = inotify_init1(O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    let watcher = LogWatcher(descriptor: descriptor)
    let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
    guard copy >= 0 else { return nil }
    let opening = NIOPipeBootstrap(group: loop)
      // A read fails unless it has room for a whole event, with its file name.
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 4096))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(EventHandler(watcher: watcher))
        }
      }
      .takingOwnershipOfDescriptor(input: copy)
    guard let channel = try? await opening.get() else { return nil }
    watcher.state.withLock { $0.channel = channel }
    return watcher
  }

  func stop() async {
    try? await state.withLock { $0.channel.take() }?.close().get()
  }

  /// Returns nil if the directory cannot be watched.
  func subscribe(to directory: String, _ observer: @escaping Observer) -> Subscription? {
    state.withLock { state in
      // The kernel has one watch for a directory, however often it is added.
      let watch = inotify_add_watch(descriptor, directory, UInt32(IN_MODIFY | IN_CLOSE_WRITE))
      guard watch >= 0 else { return nil }
      state.nextID += 1
      state.observers[watch, default: [:]][state.nextID] = observer
      return Subscription(watch: watch, id: state.nextID)
    }
  }

  func cancel(_ subscription: Subscription) {
    state.withLock { state in
      state.observers[subscription.watch]?[subscription.id] = nil
      guard state.observers[subscription.watch]?.isEmpty == true else { return }
      state.observers[subscription.watch] = nil
      inotify_rm_watch(descriptor, subscription.watch)
    }
  }

  private final class EventHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let watcher: LogWatcher

    init(watcher: LogWatcher) { self.watcher = watcher }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var events = unwrapInboundIn(data)
      while let (watch, mask, _, nameBytes) = events.readMultipleIntegers(
        endianness: .host, as: (Int32, UInt32, UInt32, UInt32).self)
      {
        _ = events.readSlice(length: Int(nameBytes))
        let observers = watcher.state.withLock { $0.observers[watch] ?? [:] }
        for observer in observers.values { observer(mask & UInt32(IN_CLOSE_WRITE) != 0) }
      }
    }
  }
}
