import EtcdAPI
package import HTTP2
package import NIOCore
import SwiftProtobuf

/// A method of the API as the gateway serves it, and the conversion of its messages (protobuf's JSON mapping).
package struct GatewayRoute: Sendable {
  let rpc: RPC
  let request: any Message.Type
  let response: any Message.Type

  var streamsRequests: Bool { rpc.kind == .bidirectional || rpc.kind == .clientStreaming }
  var streamsResponses: Bool { rpc.kind == .bidirectional || rpc.kind == .serverStreaming }

  /// Returns what follows the API's prefix, or nil for a path outside of the API.
  static func relativePath(_ path: String) -> String? {
    ["/v3/", "/v3beta/"].first { path.hasPrefix($0) }.map { String(path.dropFirst($0.count)) }
  }

  package func protobuf(ofRequest json: [UInt8]) throws(GRPCStatus) -> ByteBuffer {
    var options = JSONDecodingOptions()
    options.ignoreUnknownFields = true
    do {
      let bytes: [UInt8] = try request.init(jsonUTF8Bytes: json, options: options).serializedBytes()
      return ByteBuffer(bytes: bytes)
    } catch {
      // The decoder's errors may quote the request, which may hold a password.
      throw GRPCStatus(
        .invalidArgument,
        "the JSON is not a valid \(request.protoMessageName); check the types of its fields (bytes are in base64)"
      )
    }
  }

  /// Returns the body of a unary response, or one line of a stream.
  func json(ofResponse protobuf: ByteBuffer) throws(GRPCStatus) -> ByteBuffer {
    var options = JSONEncodingOptions()
    options.preserveProtoFieldNames = true
    do {
      let message = try response.init(serializedBytes: Array(buffer: protobuf))
      let json: [UInt8] = try message.jsonUTF8Bytes(options: options)
      guard streamsResponses else { return ByteBuffer(bytes: json) }
      var line = ByteBufferAllocator().buffer(capacity: json.count + 12)
      line.writeStaticString("{\"result\":")
      line.writeBytes(json)
      line.writeStaticString("}\n")
      return line
    } catch {
      throw GRPCStatus(.internalError, "cannot convert the \(response.protoMessageName) to JSON: \(error)")
    }
  }
}
