internal import Glibc
package import NIOCore
internal import NIOPosix

/// Delivers the kernel's notifications on an event loop.
package struct NetlinkMonitor: Sendable {
  package enum Event: Sendable {
    case notification(NetlinkMessage)
    /// Notifications came faster than they were read, and some are lost. No event follows this one.
    case overflow
  }

  /// `SO_RCVBUFFORCE`. One commit of nftables can queue thousands of notifications at once.
  private static let forcedReceiveBufferOption: Int32 = 33
  private static let maxQueuedBytes: Int32 = 16 << 20

  private let channel: any Channel

  /// `groups` are numbers from 1 to 32, such as `NFNLGRP_NFTABLES`. The kernel leaves out the notifications that
  /// are caused by the socket whose port is `ignoredPortID`.
  package static func start(
    _ family: NetlinkSocket.Family, groups: [Int], ignoring ignoredPortID: UInt32? = nil,
    on loop: any EventLoop, deliver: @escaping @Sendable (Event) -> Void
  ) async throws -> NetlinkMonitor {
    let (descriptor, _) = try NetlinkSocket.open(family, groups: groups.reduce(0) { $0 | 1 << ($1 - 1) })
    NetlinkSocket.set(descriptor, SOL_SOCKET, forcedReceiveBufferOption, to: maxQueuedBytes)
    if let ignoredPortID { ignore(ignoredPortID, on: descriptor) }
    let channel = try await NIOPipeBootstrap(group: loop)
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 8 << 10))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(NotificationReader(deliver))
        }
      }
      .takingOwnershipOfDescriptor(input: descriptor).get()
    return NetlinkMonitor(channel: channel)
  }

  /// No event is delivered after this returns.
  package func stop() async { try? await channel.close().get() }

  /// Attaches a classic BPF program that looks at the sender's port in the first header of each datagram.
  private static func ignore(_ portID: UInt32, on descriptor: Int32) {
    SocketFilter.attach(
      [.loadWord(at: 12), .skip(1, unless: portID.bigEndian), .drop, .accept], to: descriptor)
  }
}

private final class NotificationReader: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = Never

  /// Nil once the monitor is stopped.
  private var deliver: (@Sendable (NetlinkMonitor.Event) -> Void)?

  init(_ deliver: @escaping @Sendable (NetlinkMonitor.Event) -> Void) { self.deliver = deliver }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    for message in NetlinkMessage.parse(Array(unwrapInboundIn(data).readableBytesView)) {
      deliver?(.notification(message))
    }
  }

  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    // NIO closes the output of a channel that only has an input.
    if mode == .all { deliver = nil }
    context.close(mode: mode, promise: promise)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  func channelInactive(context: ChannelHandlerContext) { deliver.take()?(.overflow) }
}
