package import Logging
package import NIOCore
import Sockets

/// Responds to pings on the UDP port with the number of a server's TCP port.
package struct PingResponder: Sendable {
  private let sockets: [any Channel]

  /// A port that cannot be bound is logged, and is no failure: clients then depend on their own timeouts.
  /// `condition` runs for each ping, and `drain` with the token of each `DrainNotice`, so they must not block.
  package static func start(
    on addresses: [SocketAddress], logger: Logger,
    condition: @escaping @Sendable () -> ServerCondition = { .fit },
    drain: @escaping @Sendable (UInt64) -> DrainNotice.Kind? = { _ in nil }
  ) async -> PingResponder {
    let pace = NIOLoopBoundBox.makeBoxSendingValue(PingPace(), eventLoop: PingSocket.loop)
    var sockets: [any Channel] = []
    for address in addresses where address.port != nil {
      let binding = PingSocket.bind(to: address) { datagram, sender, socket in
        if let notice = DrainNotice(decoding: datagram), notice.kind == .request,
          let kind = drain(notice.token)
        {
          socket.send(DrainNotice(token: notice.token, kind: kind).encoded, to: sender)
        }
        guard let ping = Ping(decoding: datagram), ping.response == nil else { return }
        pace.value.recordPing(at: PingSocket.uptime)
        let response = Ping.Response(condition: condition(), pace: pace.value.pace)
        socket.send(Ping(token: ping.token, response: response).encoded, to: sender)
      }
      do {
        sockets.append(try await binding.get().channel)
      } catch {
        logger.warning(
          "cannot listen for pings, so clients will need seconds to notice a loss of this machine",
          metadata: ["udp-port": "\(address.port ?? 0)", "error": "\(SocketErrorText.of(error))"])
      }
    }
    return PingResponder(sockets: sockets)
  }

  /// Call it after the last request has ended, because clients close their connections to a silent server.
  package func stop() async {
    for socket in sockets { try? await socket.close().get() }
  }
}
