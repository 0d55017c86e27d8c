internal import CLinux
internal import Glibc
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Tells its subscribers when something changes in their directory.
///
/// They share one inotify instance, because root has only 128 of them by default, for the node and its pods.
package final class DirectoryWatcher: Sendable {
  package enum Changes: Sendable {
    /// A file is written or closed.
    case contents
    /// An entry comes, goes or is touched, or the directory itself goes.
    case entries

    fileprivate var mask: UInt32 {
      switch self {
      case .contents: UInt32(IN_MODIFY | IN_CLOSE_WRITE)
      case .entries:
        [IN_CREATE, IN_DELETE, IN_MOVED_FROM, IN_MOVED_TO, IN_ATTRIB, IN_DELETE_SELF, IN_MOVE_SELF]
          .reduce(0) { $0 | UInt32($1) }
      }
    }
  }

  package struct Subscription: Hashable, Sendable {
    fileprivate let watch: Int32
    fileprivate let id: Int
  }

  /// `wasClosed` says that a writer has closed a file, as the runtime does when a container ends.
  package typealias Observer = @Sendable (_ wasClosed: Bool) -> Void

  private struct State {
    var observers: [Int32: [Int: Observer]] = [:]
    var nextID = 0
    var channel: (any Channel)?
  }

  private let descriptor: Int32
  private let changes: Changes
  private let state = Mutex(State())

  private init(descriptor: Int32, changes: Changes) {
    self.descriptor = descriptor
    self.changes = changes
  }

  deinit { close(descriptor) }

  /// Returns nil if the system has no inotify instance left.
  package static func start(for changes: Changes, on loop: any EventLoop) async -> DirectoryWatcher? {
    let descriptor = inotify_init1(O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    let watcher = DirectoryWatcher(descriptor: descriptor, changes: changes)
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

  package func stop() async {
    try? await state.withLock { $0.channel.take() }?.close().get()
  }

  /// Returns nil if the directory cannot be watched.
  package func subscribe(to directory: String, _ observer: @escaping Observer) -> Subscription? {
    state.withLock { state in
      // The kernel has one watch for a directory, however often it is added.
      let watch = inotify_add_watch(descriptor, directory, changes.mask)
      guard watch >= 0 else { return nil }
      state.nextID += 1
      state.observers[watch, default: [:]][state.nextID] = observer
      return Subscription(watch: watch, id: state.nextID)
    }
  }

  package func cancel(_ subscription: Subscription) {
    state.withLock { state in
      state.observers[subscription.watch]?[subscription.id] = nil
      guard state.observers[subscription.watch]?.isEmpty == true else { return }
      state.observers[subscription.watch] = nil
      inotify_rm_watch(descriptor, subscription.watch)
    }
  }

  private final class EventHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let watcher: DirectoryWatcher

    init(watcher: DirectoryWatcher) { self.watcher = watcher }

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
