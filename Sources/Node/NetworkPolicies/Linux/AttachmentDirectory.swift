internal import CLinux
internal import Glibc
internal import Host
internal import KubeObject
internal import NIOCore
internal import NIOPosix

/// The directory in which the container runtime records the result of each sandbox's CNI call.
struct AttachmentDirectory {
  private struct Entry {
    /// The time of the last change in nanoseconds, and the size.
    var stamp: (Int, Int)
    var attachment: PodAttachment?
  }

  private static let maxBytes = 4 << 20

  private let path: String
  private var entries: [String: Entry] = [:]

  /// Calls `onChange` with all attachments, the oldest first, at once and after each change. It runs until it is
  /// cancelled. Where inotify fails, a change is noticed within a second.
  static func follow(_ path: String, on loop: any EventLoop, onChange: ([PodAttachment]) -> Void) async {
    let (wakeups, wake) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    let descriptor = inotify_init1(O_CLOEXEC | O_NONBLOCK)
    let channel = await read(fcntl(descriptor, F_DUPFD_CLOEXEC, 0), on: loop) { wake.yield() }
    let timer = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(1)) { _ in wake.yield() }
    var directory = AttachmentDirectory(path: path)
    var known: [PodAttachment]?
    for await _ in wakeups {
      // Each time, because the directory may have been removed. It is no error if the watch exists.
      try? Directories.create(path)
      inotify_add_watch(descriptor, path, UInt32(IN_CLOSE_WRITE | IN_MOVED_TO | IN_DELETE))
      guard let found = directory.scan(), found != known else { continue }
      known = found
      onChange(found)
    }
    timer.cancel()
    try? await channel?.close().get()
    if descriptor >= 0 { close(descriptor) }
  }

  private static func read(
    _ descriptor: Int32, on loop: any EventLoop, onEvent: @escaping @Sendable () -> Void
  )
    async -> (any Channel)?
  {
    guard descriptor >= 0 else { return nil }
    return try? await NIOPipeBootstrap(group: loop)
      // A read fails unless it has room for a whole event, with its file name.
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 4096))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(EventReader(onEvent))
        }
      }
      .takingOwnershipOfDescriptor(input: descriptor).get()
  }

  /// Nil if the directory cannot be listed. Only the files that have changed are read.
  private mutating func scan() -> [PodAttachment]? {
    guard let names = try? Directories.names(in: path) else { return nil }
    let old = exchange(&entries, with: [:])
    for name in names {
      guard !name.hasPrefix("."), let status = try? FileStatus("\(path)/\(name)") else { continue }
      let stamp = (status.modified.seconds &* 1_000_000_000 &+ status.modified.nanoseconds, status.size)
      if let entry = old[name], entry.stamp == stamp {
        entries[name] = entry
      } else if let bytes = try? SmallFile.read("\(path)/\(name)", limit: Self.maxBytes) {
        let attachment = (try? JSONValue.parse(bytes)).flatMap(PodAttachment.init(cachedResult:))
        entries[name] = Entry(stamp: stamp, attachment: attachment)
      }
    }
    return entries.sorted { ($0.value.stamp.0, $0.key) < ($1.value.stamp.0, $1.key) }
      .compactMap(\.value.attachment)
  }
}

private final class EventReader: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let onEvent: @Sendable () -> Void

  init(_ onEvent: @escaping @Sendable () -> Void) { self.onEvent = onEvent }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) { onEvent() }
}
