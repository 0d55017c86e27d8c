internal import KubeObject
internal import RawPackets

/// Sends ICMP echo requests to one address. The kernel there responds, whatever its processes do.
///
/// Our kernel passes only replies with this socket's random token. So neither a pod nor another node can forge one, or
/// crowd the real ones out of the buffer.
struct EchoSocket {
  let target: IPAddress
  private let socket: ICMPSocket
  private let payload: [UInt8]

  init(to target: IPAddress) throws(SystemFailure) {
    let token = UInt64.random(in: .min ... .max)
    socket = try ICMPSocket(to: target.bytes, receiving: .reply, with: token)
    (self.target, payload) = (target, IPPacket.bytes(token))
  }

  func send() { socket.sendRequest(payload) }

  /// Returns whether any has come since the last call.
  func takeResponses() -> Bool { socket.discardMessages() ?? 0 > 0 }
}
