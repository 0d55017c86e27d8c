internal import Glibc
package import RawPackets

/// Sends tickle ACKs through a raw socket, which needs CAP_NET_RAW. It receives nothing.
package final class TickleSocket: Sendable {
  /// At most 25,600 connections a second, with two small packets each.
  private static let batchSize = 256
  private static let pause = Duration.milliseconds(10)
  /// `SO_SNDBUFFORCE`. Packets count against the buffer while their neighbor is being resolved.
  private static let forcedSendBufferOption: Int32 = 32
  private static let maxQueuedBytes: Int32 = 4 << 20

  private let isIPv6: Bool
  private let descriptor: Int32

  package init(isIPv6: Bool) throws(SystemFailure) {
    // With `IPPROTO_RAW` the caller supplies the IP header, in both versions.
    let type = Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(isIPv6 ? AF_INET6 : AF_INET, type, Int32(IPPROTO_RAW))
    guard descriptor >= 0 else { throw SystemFailure("open a raw socket to reset connections") }
    var size = Self.maxQueuedBytes
    setsockopt(
      descriptor, SOL_SOCKET, Self.forcedSendBufferOption, &size, socklen_t(MemoryLayout<Int32>.size))
    self.descriptor = descriptor
    self.isIPv6 = isIPv6
  }

  deinit { close(descriptor) }

  /// Sends the forms to each client of the socket's IP version, in batches, until the task is cancelled. Packets
  /// may be lost, so call it a few times. Returns the number of connections for which the kernel took a packet.
  @discardableResult
  package func tickle(
    _ connections: some Sequence<TCPConnection>, forms: [TickleACK.Form] = TickleACK.Form.allCases
  ) async -> Int {
    var sent = 0
    for (index, connection) in connections.filter({ $0.isIPv6 == isIPv6 }).enumerated() {
      if index > 0, index.isMultiple(of: Self.batchSize) { try? await Task.sleep(for: Self.pause) }
      if Task.isCancelled { break }
      let results = forms.map {
        send(TickleACK(connection, form: $0, numbers: .random(in: 0...UInt64.max)))
      }
      if results.contains(true) { sent += 1 }
    }
    return sent
  }

  private func send(_ tickle: TickleACK) -> Bool {
    RawSocket.send(tickle.packet, to: tickle.connection.client.address, through: descriptor)
  }
}
