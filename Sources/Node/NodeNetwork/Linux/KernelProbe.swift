internal import Glibc
internal import KubeObject
internal import RawPackets

/// Asks another node's kernel for a sign of life: by ICMP, and also by TCP while that gets no response.
///
/// Firewalls often drop ICMP, which must not take a healthy node out. They leave the kubelet's port open, and the
/// kernel responds to a SYN there whether or not a kubelet runs.
final class KernelProbe {
  private static let kubeletPort: UInt16 = 10250
  private static let echoesBeforeTCP = 2
  /// A repeat does not cancel the attempt before it, whose response may only be slow.
  private static let maxHandshakes = 16

  private let echo: EchoSocket
  private var unansweredEchoes = 0
  /// Their descriptors, the oldest first.
  private var handshakes: [Int32] = []

  init(to target: IPAddress) throws(SystemFailure) { echo = try EchoSocket(to: target) }

  deinit { endHandshakes() }

  var target: IPAddress { echo.target }

  func send() {
    echo.send()
    unansweredEchoes += 1
    if unansweredEchoes > Self.echoesBeforeTCP { beginHandshake() }
  }

  /// Returns whether any has come since the last call.
  func takeResponses() -> Bool {
    let hasEcho = echo.takeResponses()
    if hasEcho { unansweredEchoes = 0 }
    // On a socket that is connecting, `connect` returns the outcome so far.
    guard hasEcho || handshakes.contains(where: { [0, EISCONN, ECONNREFUSED].contains(connect($0)) }) else {
      return false
    }
    endHandshakes()
    return true
  }

  private func beginHandshake() {
    let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(target.isIPv6 ? AF_INET6 : AF_INET, type, 0)
    guard descriptor >= 0 else { return }
    // The last ACK is delayed and `close` sends a reset, so the kubelet never sees the connection.
    var (off, reset) = (Int32(0), linger(l_onoff: 1, l_linger: 0))
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_QUICKACK, &off, socklen_t(MemoryLayout<Int32>.size))
    setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &reset, socklen_t(MemoryLayout<linger>.size))
    _ = connect(descriptor)
    if handshakes.count == Self.maxHandshakes { close(handshakes.removeFirst()) }
    handshakes.append(descriptor)
  }

  private func connect(_ descriptor: Int32) -> Int32 {
    RawSocket.connect(descriptor, to: target.bytes, port: Self.kubeletPort)
  }

  private func endHandshakes() {
    for descriptor in exchange(&handshakes, with: []) { close(descriptor) }
  }
}
