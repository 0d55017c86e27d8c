internal import Glibc
internal import NIOCore

/// A socket that is connected to one peer, for one probe. Its waits block, and are bounded.
struct ProbeSocket: ~Copyable {
  private static let timeout = Duration.milliseconds(1200)
  private static let interval = Duration.milliseconds(100)

  private let descriptor: Int32
  /// The error of connect(2), or 0.
  private let code: Int32

  private init(to address: SocketAddress, _ type: __socket_type, protocol number: Int32 = 0) {
    let flags = SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue
    let descriptor = socket(address.protocol.rawValue, Int32(type.rawValue | flags), number)
    self.descriptor = descriptor
    code = address.withSockAddr { connect(descriptor, $0, socklen_t($1)) == 0 ? 0 : errno }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  static func connection(to address: SocketAddress) -> Peer.Connection {
    let socket = ProbeSocket(to: address, SOCK_STREAM)
    var code = socket.code
    if code == EINPROGRESS, socket.wait(for: POLLOUT, timeout) { code = socket.option(SOL_SOCKET, SO_ERROR) }
    return code == 0 ? .accepted : code == ECONNREFUSED ? .refused : .failed
  }

  /// docs/internals/failure-detection.md has the format.
  static func respondsToPings(_ address: SocketAddress) -> Bool {
    let socket = ProbeSocket(to: address, SOCK_DGRAM)
    let ping = Array("tern".utf8) + [1, 0, 0, 0] + Array("  doctor".utf8)
    for _ in 0..<Int(timeout / interval) {
      socket.send(ping)
      if socket.receive(for: interval, until: { $0.suffix(8) == ping.suffix(8) }) { return true }
    }
    return false
  }

  /// Sends echo requests (RFC 792, RFC 4443) that may not be fragmented. Each round asks the kernel for the path's
  /// MTU again, so a router that reports a lower one (RFC 1191) is no fault.
  static func echo(from address: SocketAddress) -> Peer.Echo {
    let isIPv6 = address.protocol == .inet6
    var address = address
    address.port = 0
    let socket = ProbeSocket(to: address, SOCK_RAW, protocol: Int32(isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP))
    guard socket.code == 0 else { return .none }
    let level = Int32(isIPv6 ? IPPROTO_IPV6 : IPPROTO_IP)
    var discovery = IP_PMTUDISC_DO
    setsockopt(socket.descriptor, level, isIPv6 ? IPV6_MTU_DISCOVER : IP_MTU_DISCOVER, &discovery, 4)
    var (mtu, smallResponses) = (0, 0)
    for _ in 0..<5 {
      mtu = min(Int(socket.option(level, isIPv6 ? IPV6_MTU : IP_MTU)), 65535)
      guard mtu >= 576 else { return .none }
      let sizes = [mtu - (isIPv6 ? 40 : 20), 8]
      for size in sizes { socket.send(echoRequest(size: size, isIPv6: isIPv6)) }
      let hasLargeResponse = socket.receive(for: interval) { packet in
        // Only a socket of IPv4 delivers the IP header.
        let message = isIPv6 ? packet : packet.dropFirst(Int((packet.first ?? 0) & 15) * 4)
        guard message.first == (isIPv6 ? 129 : 0) else { return false }
        if message.count == sizes[1] { smallResponses += 1 }
        return message.count == sizes[0]
      }
      if hasLargeResponse { return .all(mtu: mtu) }
    }
    return smallResponses >= 3 ? .onlySmall(mtu: mtu) : .none
  }

  /// All but the type is zero, so the checksum is constant. For IPv6 the kernel computes it.
  private static func echoRequest(size: Int, isIPv6: Bool) -> [UInt8] {
    (isIPv6 ? [128, 0, 0, 0] : [8, 0, 0xf7, 0xff]) + [UInt8](repeating: 0, count: size - 4)
  }

  private func send(_ bytes: [UInt8]) { _ = Glibc.send(descriptor, bytes, bytes.count, 0) }

  /// Returns whether a wanted datagram has come in time.
  private func receive(for duration: Duration, until isWanted: (ArraySlice<UInt8>) -> Bool) -> Bool {
    let deadline = ContinuousClock.now + duration
    var buffer = [UInt8](repeating: 0, count: 65536)
    repeat {
      guard wait(for: POLLIN, deadline - .now) else { return false }
      let count = recv(descriptor, &buffer, buffer.count, 0)
      if count > 0, isWanted(buffer[..<count]) { return true }
    } while ContinuousClock.now < deadline
    return false
  }

  private func wait(for event: Int32, _ duration: Duration) -> Bool {
    var request = pollfd(fd: descriptor, events: Int16(event), revents: 0)
    return poll(&request, 1, Int32(max(duration / .milliseconds(1), 0))) > 0
  }

  private func option(_ level: Int32, _ name: Int32) -> Int32 {
    var (value, size): (Int32, socklen_t) = (-1, 4)
    getsockopt(descriptor, level, name, &value, &size)
    return value
  }
}
