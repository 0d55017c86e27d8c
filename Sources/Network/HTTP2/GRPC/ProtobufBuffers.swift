public import Bytes
public import NIOCore

extension WireReader {
  /// Runs `decode` over the readable bytes of a gRPC message.
  @inlinable public static func read<Message>(
    _ buffer: ByteBuffer, _ decode: (inout WireReader) throws(WireError) -> Message
  ) -> Result<Message, WireError> {
    buffer.withUnsafeReadableBytes { bytes in
      do throws(WireError) {
        var reader = WireReader(bytes)
        return .success(try decode(&reader))
      } catch {
        return .failure(error)
      }
    }
  }
}

extension WireWriter {
  /// Returns a buffer of exactly `size` bytes, which `body` must fill.
  @inlinable public static func buffer(
    size: Int, allocator: ByteBufferAllocator = ByteBufferAllocator(), _ body: (inout WireWriter) -> Void
  ) -> ByteBuffer {
    var buffer = allocator.buffer(capacity: size)
    append(to: &buffer, size: size, body)
    return buffer
  }

  @inlinable public static func append(
    to buffer: inout ByteBuffer, size: Int, _ body: (inout WireWriter) -> Void
  ) {
    buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: size) { target in
      fill(UnsafeMutableRawBufferPointer(rebasing: target[..<size]), body)
      return size
    }
  }
}
