internal import Glibc
package import NIOCore

extension Channel {
  /// Sends a datagram at once, or drops it. Call it on the channel's loop.
  ///
  /// It bypasses the pipeline, which closes the channel for good on most errors, as when there is no route to one
  /// client or a packet filter drops the datagram.
  package func sendDatagram(_ data: ByteBuffer, to address: SocketAddress) {
    guard isActive else { return }
    _ = try? pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) {
      descriptor in
      data.withUnsafeReadableBytes { bytes in
        address.withSockAddr { sendto(descriptor, bytes.baseAddress, bytes.count, 0, $0, socklen_t($1)) }
      }
    }
  }
}
