internal import Glibc
internal import KubeObject
internal import Netlink
internal import RawPackets

/// Sends ICMP echo requests to one address (RFC 792, RFC 4443). The kernel there responds, whatever its processes do.
///
/// Our kernel passes only replies with this socket's random token. So neither a pod nor another node can forge one, or
/// crowd the real ones out of the buffer.
final class EchoSocket {
  private static let maxReads = 64

  let target: IPAddress
  private let descriptor: Int32
  private let request: [UInt8]

  init(to target: IPAddress) throws(SystemFailure) {
    let isIPv6 = target.isIPv6
    let type = Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(isIPv6 ? AF_INET6 : AF_INET, type, Int32(isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP))
    guard descriptor >= 0 else { throw SystemFailure("open a raw socket to ping \(target.text)") }
    let token = UInt64.random(in: .min ... .max)
    // Only IPv4 delivers the IP header.
    let start: UInt32 = isIPv6 ? 0 : 20
    SocketFilter.attach(
      [
        .loadByte(at: start), .skip(5, unless: isIPv6 ? 129 : 0),
        .loadWord(at: start + 8), .skip(3, unless: UInt32(token >> 32)),
        .loadWord(at: start + 12), .skip(1, unless: UInt32(truncatingIfNeeded: token)),
        .accept, .drop,
      ], to: descriptor)
    // With a constant identifier, all pings share one entry of connection tracking.
    var request: [UInt8] = [isIPv6 ? 128 : 8, 0, 0, 0]
    request += IPPacket.bytes(UInt32.random(in: .min ... .max)) + IPPacket.bytes(token)
    // For ICMPv6 the kernel computes it.
    if !isIPv6 { request.replaceSubrange(2..<4, with: IPPacket.bytes(IPPacket.checksum(of: request))) }
    (self.target, self.descriptor, self.request) = (target, descriptor, request)
    // These came before the filter.
    _ = takeResponses()
  }

  deinit { close(descriptor) }

  /// A request that cannot be sent is like one that is lost.
  func send() { _ = RawSocket.send(request, to: target.bytes, through: descriptor) }

  /// Returns whether any has come since the last call.
  func takeResponses() -> Bool {
    var count = 0
    while count < Self.maxReads, recv(descriptor, nil, 0, 0) >= 0 { count += 1 }
    return count > 0
  }
}
