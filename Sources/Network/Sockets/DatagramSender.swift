internal import Glibc
package import NIOCore

/// Sends each datagram at once, or drops it. Create and use it on the channel's loop.
///
/// It bypasses the pipeline, which closes the channel for good on most errors, as when there is no route to one
/// client or a packet filter drops the datagram. Keep it: asking a channel for its descriptor takes a dynamic cast
/// that costs about as much as sending.
package struct DatagramSender: Sendable {
  package let channel: any Channel
  /// It is valid while the channel is active.
  private let descriptor: NIOBSDSocket.Handle?

  package init(_ channel: any Channel) {
    self.channel = channel
    descriptor = try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
      of: NIOBSDSocket.Handle.self
    ) { $0 }
  }

  package func send(_ data: ByteBuffer, to address: SocketAddress) {
    guard let descriptor, channel.isActive else { return }
    _ = data.withUnsafeReadableBytes { bytes in
      address.withSockAddr { sendto(descriptor, bytes.baseAddress, bytes.count, 0, $0, socklen_t($1)) }
    }
  }

  /// Returns a datagram that has arrived, cut to `maxBytes`. It is for a channel whose `autoRead` is off.
  package func takeDatagram(maxBytes: Int) -> ByteBuffer? {
    guard let descriptor, channel.isActive else { return nil }
    return withUnsafeTemporaryAllocation(byteCount: maxBytes, alignment: 1) { bytes in
      let count = recv(descriptor, bytes.baseAddress, maxBytes, Int32(MSG_DONTWAIT))
      return count < 0 ? nil : ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: bytes[..<count]))
    }
  }
}
