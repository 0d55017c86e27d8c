internal import KubeObject
internal import RawPackets

/// Either end of a watchdog's pings. Their payload has three words of 64 bits: the promise's ID, a secret of the socket,
/// and the challenge.
struct FencingSocket: Sendable {
  enum Role {
    /// Gets only the replies with its secret, which no pod can forge or crowd out.
    case sender
    /// Gets each request of the promise, before the kernel responds to it.
    case listener
  }

  private let socket: ICMPSocket
  /// The payload without the challenge.
  private let prefix: [UInt8]

  /// `address` is the witness's.
  init(_ role: Role, address: IPAddress, promiseID: UInt64) throws(SystemFailure) {
    let secret = UInt64.random(in: .min ... .max)
    switch role {
    case .sender: socket = try ICMPSocket(to: address.bytes, receiving: .reply, with: secret, at: 8)
    case .listener: socket = try ICMPSocket(to: address.bytes, receiving: .request, with: promiseID)
    }
    prefix = IPPacket.bytes(promiseID) + IPPacket.bytes(secret)
  }

  func ping(_ challenge: UInt64) { socket.sendRequest(prefix + IPPacket.bytes(challenge)) }

  /// Returns whether a reply to this challenge has come since the last call.
  func takeReply(to challenge: UInt64) -> Bool {
    socket.takeMessages(matching: prefix + IPPacket.bytes(challenge))
  }

  /// Returns whether nothing has come since the last call. A buffer that overflows is not empty, so it hides nothing.
  func takeSilence() -> Bool { socket.discardMessages() == 0 }
}
