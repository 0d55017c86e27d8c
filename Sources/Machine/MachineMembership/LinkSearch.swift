internal import FailureDetection
internal import Glibc
internal import KubeObject
internal import MachineState
internal import NIOCore

/// Finds the API servers on this machine's link, by one of the pings of docs/internals/failure-detection.md to all.
///
/// Anyone can respond, so the result only says whom to ask over TLS.
enum LinkSearch {
  private static let rounds = 3
  private static let maxResponses = 32

  /// It blocks for about `duration`. The result may have this machine's own address.
  static func apiServers(near machine: Machine, for duration: Duration) -> [IPAddress] {
    let own = machine.configuration.address
    let roundMilliseconds = Int32(duration / rounds / .milliseconds(1))
    guard let link = try? machine.link()?.interface,
      let source = try? SocketAddress(ipAddress: own.text, port: 0),
      let everyone = try? SocketAddress(
        ipAddress: own.isIPv6 ? "ff02::1" : "255.255.255.255", port: MachineLayout.apiServerPort)
    else { return [] }
    let descriptor = socket(source.protocol.rawValue, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return [] }
    defer { close(descriptor) }
    // IPv4 sends a broadcast on the link of its source address.
    var value = own.isIPv6 ? link : 1
    let (level, option) = own.isIPv6 ? (Int32(IPPROTO_IPV6), IPV6_MULTICAST_IF) : (SOL_SOCKET, SO_BROADCAST)
    guard setsockopt(descriptor, level, option, &value, 4) == 0,
      source.withSockAddr({ bind(descriptor, $0, socklen_t($1)) }) == 0
    else { return [] }
    let ping = Ping(token: .random(in: 0...UInt64.max))
    var found: [IPAddress] = []
    for _ in 0..<rounds {
      _ = everyone.withSockAddr { sendto(descriptor, ping.bytes, ping.bytes.count, 0, $0, socklen_t($1)) }
      for _ in 0..<maxResponses {
        var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        guard poll(&request, 1, roundMilliseconds) > 0 else { break }
        if let sender = sender(ofResponseTo: ping, on: descriptor, isIPv6: own.isIPv6),
          !found.contains(sender)
        {
          found.append(sender)
        }
      }
    }
    return Array(found.prefix(maxResponses))
  }

  private static func sender(ofResponseTo ping: Ping, on descriptor: Int32, isIPv6: Bool) -> IPAddress? {
    var (response, sender) = ([UInt8](repeating: 0, count: ping.bytes.count), sockaddr_storage())
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutableBytes(of: &sender) { bytes in
      let address = bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self)
      let count = recvfrom(descriptor, &response, response.count, Int32(MSG_DONTWAIT), address, &length)
      guard count == response.count, ping.matches(response: response) else { return nil }
      // The offsets of sin6_addr and sin_addr.
      return IPAddress(bytes: Array(isIPv6 ? bytes[8..<24] : bytes[4..<8]))
    }
  }
}
