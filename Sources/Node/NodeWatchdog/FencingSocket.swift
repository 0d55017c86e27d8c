internal import Glibc
internal import KubeObject
internal import Netlink
internal import RawPackets

/// A raw socket at either end of a watchdog's pings (RFC 792, RFC 4443). After the ICMP header, a ping has three words of
/// 64 bits: the promise's ID, a secret of the socket, and the challenge.
final class FencingSocket: Sendable {
  enum Role {
    /// Gets only the replies with its secret, which no pod can forge or crowd out.
    case sender
    /// Gets each request of the promise, before the kernel responds to it.
    case listener
  }

  private static let maxReads = 64

  private let address: IPAddress
  private let descriptor: Int32
  /// A request without its checksum and challenge.
  private let prefix: [UInt8]

  /// `address` is the witness's.
  init(_ role: Role, address: IPAddress, promiseID: UInt64) throws(SystemFailure) {
    let isIPv6 = address.isIPv6
    let type = Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(isIPv6 ? AF_INET6 : AF_INET, type, Int32(isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP))
    guard descriptor >= 0 else { throw SystemFailure("open a raw socket for pings to \(address.text)") }
    let secret = UInt64.random(in: .min ... .max)
    let request: UInt8 = isIPv6 ? 128 : 8
    let reply: UInt8 = isIPv6 ? 129 : 0
    // Only IPv4 delivers the IP header.
    let start: UInt32 = isIPv6 ? 0 : 20
    let kind = UInt32(role == .sender ? reply : request)
    let offset: UInt32 = role == .sender ? start + 16 : start + 8
    let word = role == .sender ? secret : promiseID
    let (high, low) = (UInt32(word >> 32), UInt32(truncatingIfNeeded: word))
    SocketFilter.attach(
      [
        .loadByte(at: start), .skip(5, unless: kind), .loadWord(at: offset), .skip(3, unless: high),
        .loadWord(at: offset + 4), .skip(1, unless: low), .accept, .drop,
      ], to: descriptor)
    var prefix: [UInt8] = [request, 0, 0, 0]
    prefix += IPPacket.bytes(UInt32.random(in: .min ... .max))
    prefix += IPPacket.bytes(promiseID)
    prefix += IPPacket.bytes(secret)
    self.address = address
    self.descriptor = descriptor
    self.prefix = prefix
  }

  deinit { close(descriptor) }

  /// A request that cannot be sent is like one that is lost.
  func ping(_ challenge: UInt64) {
    var request = prefix + IPPacket.bytes(challenge)
    // For ICMPv6 the kernel computes it.
    if !address.isIPv6 {
      request.replaceSubrange(2..<4, with: IPPacket.bytes(IPPacket.checksum(of: request)))
    }
    _ = RawSocket.send(request, to: address.bytes, through: descriptor)
  }

  /// Returns whether a reply to this challenge has come since the last call.
  func takeReply(to challenge: UInt64) -> Bool {
    let expected = Array(prefix.dropFirst(8)) + IPPacket.bytes(challenge)
    let size = (address.isIPv6 ? 0 : 20) + prefix.count + 8
    var buffer = [UInt8](repeating: 0, count: size)
    var isFound = false
    for _ in 0..<Self.maxReads {
      let count = recv(descriptor, &buffer, size, 0)
      guard count >= 0 else { break }
      if count == size, buffer.suffix(expected.count).elementsEqual(expected) { isFound = true }
    }
    return isFound
  }

  /// Returns whether nothing has come since the last call. A buffer that overflows is not empty, so it hides nothing.
  func takeSilence() -> Bool {
    var count = 0
    while count < Self.maxReads, recv(descriptor, nil, 0, 0) >= 0 { count += 1 }
    return count == 0 && errno == EAGAIN
  }
}
