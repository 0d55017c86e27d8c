internal import Glibc
internal import Netlink

/// A raw socket for ICMP echo messages (RFC 792, RFC 4443). It never blocks.
package final class ICMPSocket: Sendable {
  package enum Kind {
    case request, reply

    fileprivate func type(isIPv6: Bool) -> UInt8 {
      switch self {
      case .request: isIPv6 ? 128 : 8
      case .reply: isIPv6 ? 129 : 0
      }
    }
  }

  private static let maxReads = 64

  private let peer: [UInt8]
  private let descriptor: Int32
  /// With a constant identifier, all requests share one entry of connection tracking.
  private let header: [UInt8]
  private let payloadStart: Int

  /// `peer` has 4 or 16 bytes. The kernel passes only messages of this kind whose payload has `token` at `offset`,
  /// whatever their source.
  package init(to peer: [UInt8], receiving kind: Kind, with token: UInt64, at offset: UInt32 = 0)
    throws(SystemFailure)
  {
    let isIPv6 = peer.count == 16
    let type = Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(isIPv6 ? AF_INET6 : AF_INET, type, Int32(isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP))
    guard descriptor >= 0 else { throw SystemFailure("open a raw socket for IPv\(isIPv6 ? 6 : 4) pings") }
    // Only IPv4 delivers the IP header.
    let start: UInt32 = isIPv6 ? 0 : 20
    let tokenStart = start + 8 + offset
    SocketFilter.attach(
      [
        .loadByte(at: start), .skip(5, unless: UInt32(kind.type(isIPv6: isIPv6))),
        .loadWord(at: tokenStart), .skip(3, unless: UInt32(token >> 32)),
        .loadWord(at: tokenStart + 4), .skip(1, unless: UInt32(truncatingIfNeeded: token)),
        .accept, .drop,
      ], to: descriptor)
    (self.peer, self.descriptor, payloadStart) = (peer, descriptor, Int(start) + 8)
    header = [Kind.request.type(isIPv6: isIPv6), 0, 0, 0] + IPPacket.bytes(UInt32.random(in: .min ... .max))
    // These came before the filter.
    _ = discardMessages()
  }

  deinit { close(descriptor) }

  /// A request that cannot be sent is like one that is lost.
  package func sendRequest(_ payload: [UInt8]) {
    var request = header + payload
    // For ICMPv6 the kernel computes it.
    if peer.count == 4 {
      request.replaceSubrange(2..<4, with: IPPacket.bytes(IPPacket.checksum(of: request)))
    }
    _ = RawSocket.send(request, to: peer, through: descriptor)
  }

  /// Consumes the queued messages, and returns whether the payload of one begins with these bytes.
  package func takeMessages(matching payload: [UInt8]) -> Bool {
    let size = payloadStart + payload.count
    var buffer = [UInt8](repeating: 0, count: size)
    var isFound = false
    for _ in 0..<Self.maxReads {
      let count = recv(descriptor, &buffer, size, 0)
      guard count >= 0 else { break }
      if count == size, buffer[payloadStart...].elementsEqual(payload) { isFound = true }
    }
    return isFound
  }

  /// Returns how many there were, or nil if the first read has failed.
  package func discardMessages() -> Int? {
    var count = 0
    while count < Self.maxReads, recv(descriptor, nil, 0, 0) >= 0 { count += 1 }
    return count > 0 || errno == EAGAIN ? count : nil
  }
}
