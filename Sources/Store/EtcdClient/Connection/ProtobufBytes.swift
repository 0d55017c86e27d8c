import HTTP2
package import NIOCore
package import SwiftProtobuf

package enum ProtobufBytes {
  /// Our own messages always encode: they hold no required fields and no invalid UTF-8.
  package static func encode(_ message: some Message) -> ByteBuffer {
    do {
      let bytes: [UInt8] = try message.serializedBytes()
      return ByteBuffer(bytes: bytes)
    } catch {
      preconditionFailure("cannot encode \(type(of: message)): \(error)")
    }
  }

  package static func decode<Response: Message>(_: Response.Type = Response.self, _ bytes: ByteBuffer)
    throws(CallFailure)
    -> Response
  {
    do {
      return try Response(serializedBytes: bytes.readableBytesSpan)
    } catch {
      let status = GRPCStatus(
        .internalError, "cannot decode the response as \(Response.protoMessageName): \(error)")
      throw CallFailure(status, isSurelyUndone: false)
    }
  }
}
