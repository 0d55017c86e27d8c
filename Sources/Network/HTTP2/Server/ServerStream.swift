internal import Bytes
internal import NIOCore

/// A call of a `ServerConnection`.
final class ServerStream: ServerCall {
  let connection: ServerConnection
  let slot: Int
  let id: StreamID
  let head: MessageHead
  let deadline: NIODeadline?
  var reader: MessageReader
  var handler: (any CallHandler)?
  var hasSentHead = false
  /// It came while too many answers wait for the client: its messages gather in `reader` until it starts.
  var isHeld = false
  /// A held call's request is whole.
  var hasHeldEnd = false
  /// Finished or cancelled: its handler hears nothing more, and it sends nothing more.
  var isEnded = false

  init(
    connection: ServerConnection, slot: Int, id: StreamID, head: MessageHead, deadline: NIODeadline?,
    maxMessageBytes: Int
  ) {
    self.connection = connection
    self.slot = slot
    self.id = id
    self.head = head
    self.deadline = deadline
    reader = MessageReader(maxMessageBytes: maxMessageBytes)
  }

  var eventLoop: any EventLoop { connection.eventLoop }
  var path: String { head.path }
  var headers: Headers { head.headers }
  var remoteAddress: SocketAddress? { connection.remoteAddress }
  var clientCommonName: String? { connection.clientCommonName }
  var bufferedBytes: Int { isEnded ? 0 : connection.bufferedBytes(of: self) }

  func send(_ message: ByteBuffer) {
    guard !isEnded else { return }
    connection.send(message, on: self)
  }

  func send(parts: [ByteBuffer]) {
    guard !isEnded else { return }
    connection.send(parts: parts, on: self, finishing: false)
  }

  func finish(_ status: GRPCStatus) {
    guard !isEnded else { return }
    connection.finish(status, on: self)
  }

  func finish(with message: ByteBuffer) {
    guard !isEnded else { return }
    connection.send(message, on: self, finishing: true)
  }

  func finish(size: Int, _ write: (inout WireWriter) -> Void) {
    guard size <= 256 else { return finish(with: WireWriter.buffer(size: size, write)) }
    // If the last one still waits in a stream's queue, this makes a new buffer.
    connection.shortResponse.clear()
    WireWriter.append(to: &connection.shortResponse, size: size, write)
    finish(with: connection.shortResponse)
  }

  func finish(withParts parts: [ByteBuffer]) {
    guard !isEnded else { return }
    connection.send(parts: parts, on: self, finishing: true)
  }

  func setReceivingPaused(_ isPaused: Bool) {
    guard !isEnded else { return }
    connection.setReceivingPaused(isPaused, on: self)
  }
}
