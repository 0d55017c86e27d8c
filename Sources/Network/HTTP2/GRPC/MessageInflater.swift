internal import CZlib
internal import NIOCore

/// Decompresses the gzip messages of one connection.
///
/// A few kilobytes can stand for megabytes, so both the size of a message and the rate of output are limited.
struct MessageInflater {
  private let maxMessageBytes: Int
  private var budget: TokenBucket

  init(maxMessageBytes: Int, bytesPerSecond: Int, now: NIODeadline) {
    self.maxMessageBytes = maxMessageBytes
    budget = TokenBucket(burst: max(bytesPerSecond, maxMessageBytes), perSecond: bytesPerSecond, now: now)
  }

  /// `encoding` is the call's `grpc-encoding`. The codes and texts of the errors are those of grpc-go.
  mutating func inflate(
    _ message: ByteBuffer, encoding: String?, now: NIODeadline
  ) throws(GRPCStatus) -> ByteBuffer {
    switch encoding ?? "" {
    case "gzip": break
    case "", "identity":
      throw GRPCStatus(.internalError, "grpc: compressed flag set with identity or empty encoding")
    case let other:
      throw GRPCStatus(.unimplemented, "grpc: Decompressor is not installed for grpc-encoding \"\(other)\"")
    }
    guard budget.spend(maxMessageBytes, now: now) else {
      throw GRPCStatus(
        .resourceExhausted,
        "compressed requests on this connection exceed \(budget.perSecond) bytes a second; send them slower")
    }
    var output = ByteBuffer()
    defer { budget.regain(max(0, maxMessageBytes - output.readableBytes)) }
    if let failure = message.withUnsafeReadableBytes({ gunzip($0, into: &output) }) { throw failure }
    return output
  }

  private func gunzip(_ input: UnsafeRawBufferPointer, into output: inout ByteBuffer) -> GRPCStatus? {
    guard let stream = tern_gunzip_new() else {
      return GRPCStatus(.resourceExhausted, "grpc: no memory to decompress the message")
    }
    defer { tern_zlib_free(stream) }
    tern_zlib_input(stream, input.baseAddress, input.count)
    while true {
      // One byte beyond the limit shows that the message exceeds it.
      let room = min(max(1024, output.readableBytes), maxMessageBytes + 1 - output.readableBytes)
      var code = TERN_ZLIB_FAILED
      let written = output.writeWithUnsafeMutableBytes(minimumWritableBytes: room) { bytes in
        var count = 0
        code = Int(tern_gunzip_next(stream, bytes.baseAddress, room, &count))
        return count
      }
      guard output.readableBytes <= maxMessageBytes else {
        return GRPCStatus(
          .resourceExhausted, "grpc: received message after decompression larger than max \(maxMessageBytes)")
      }
      if code == TERN_ZLIB_END {
        if tern_gunzip_next_member(stream) == 0 { return nil }
      } else if code == TERN_ZLIB_FAILED || written < room {
        return GRPCStatus(.internalError, "grpc: failed to decompress the message: corrupt or truncated gzip")
      }
    }
  }
}
