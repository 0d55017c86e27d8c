internal import NIOCore

/// TCP connections to upstream servers that wait for another query (RFC 7766, section 6.2.1). As in CoreDNS, one
/// carries a single query at a time.
///
/// `@unchecked Sendable`: the state belongs to the connections' loop.
final class IdleConnections: @unchecked Sendable {
  /// The last handler of each connection. It gets only what the server sends between queries.
  final class Guard: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { context.close(promise: nil) }
    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
  }

  /// CoreDNS's `expire`.
  private static let lifetime = TimeAmount.seconds(10)
  private static let maximumCount = 64

  /// The oldest comes first. One that its server has closed stays until it expires.
  private var entries: [(server: UpstreamServer, channel: any Channel, expiry: Scheduled<Void>)] = []

  func keep(_ channel: any Channel, to server: UpstreamServer) {
    if entries.count == Self.maximumCount { remove(at: 0).close(promise: nil) }
    let expiry = channel.eventLoop.scheduleTask(in: Self.lifetime) { [self] in
      entries.removeAll { $0.channel === channel }
      channel.close(promise: nil)
    }
    entries.append((server, channel, expiry))
  }

  /// Takes the one that was used last, so that the others of a burst expire.
  func take(to server: UpstreamServer) -> (any Channel)? {
    entries.lastIndex { $0.server == server && $0.channel.isActive }.map { remove(at: $0) }
  }

  private func remove(at index: Int) -> any Channel {
    let entry = entries.remove(at: index)
    entry.expiry.cancel()
    return entry.channel
  }
}
