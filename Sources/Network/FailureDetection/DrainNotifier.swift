package import NIOCore
import Sockets
import Synchronization

/// Sends `DrainNotice`s, and keeps the responses. Datagrams may be lost, so its owner repeats them.
package final class DrainNotifier: Sendable {
  private struct State {
    var sockets: [NIOBSDSocket.ProtocolFamily: EventLoopFuture<DatagramSender>] = [:]
    var kinds: [UInt64: DrainNotice.Kind] = [:]
  }

  /// Invariant: `kinds` has only tokens that were sent, so strangers cannot make it grow.
  private let state = Mutex(State())

  package init() {}

  deinit {
    for socket in state.withLock({ $0.sockets.values }) {
      socket.whenSuccess { $0.channel.close(promise: nil) }
    }
  }

  /// Returns the last response to an earlier notice with this token.
  package func send(_ token: UInt64, to server: SocketAddress) -> DrainNotice.Kind? {
    let (socket, kind) = state.withLock { state in
      state.kinds[token] = state.kinds[token] ?? .request
      if state.sockets[server.protocol] == nil {
        state.sockets[server.protocol] = PingSocket.open(server.protocol) { [weak self] in self?.receive($0) }
      }
      return (state.sockets[server.protocol], state.kinds[token])
    }
    socket?.whenSuccess { $0.send(DrainNotice(token: token, kind: .request).encoded, to: server) }
    return kind == .request ? nil : kind
  }

  private func receive(_ datagram: ByteBuffer) {
    guard let notice = DrainNotice(decoding: datagram), notice.kind != .request else { return }
    state.withLock { $0.kinds[notice.token]? = notice.kind }
  }
}
