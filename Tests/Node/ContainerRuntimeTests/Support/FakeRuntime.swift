import CRI
import HTTP2
import NIOCore
import NIOPosix
import ProtobufRPC

/// A CRI server on loopback, for the failures that containerd does not produce on demand.
struct FakeRuntime: CallRouter {
  /// Gets the method's name and the request as text, and returns the encoded response.
  typealias Responder = @Sendable (_ method: String, _ request: String) throws(GRPCStatus) -> [UInt8]

  private final class Handler: CallHandler {
    let call: any ServerCall
    let respond: Responder

    init(_ call: any ServerCall, _ respond: @escaping Responder) {
      (self.call, self.respond) = (call, respond)
    }

    func received(_ message: ByteBuffer) {
      let method = String(call.path.split(separator: "/").last ?? "")
      do { call.finish(with: ByteBuffer(bytes: try respond(method, String(buffer: message)))) } catch {
        call.finish(error)
      }
    }
    func receivedEnd() {}
    func writable() {}
    func cancelled() {}
  }

  let respond: Responder

  /// Encodes a protobuf field of fewer than 128 bytes.
  static func field(_ number: UInt8, _ bytes: some Collection<UInt8>) -> [UInt8] {
    [number << 3 | 2, UInt8(bytes.count)] + bytes
  }

  func handler(for call: any ServerCall) -> (any CallHandler)? { Handler(call, respond) }

  func serve(_ body: (CRIClient) async throws -> Void) async throws {
    let group = MultiThreadedEventLoopGroup.singleton
    let server = try await GRPCServer.bind(host: "127.0.0.1", port: 0, group: group, router: self).get()
    let client = CRIClient(.tcp(host: "127.0.0.1", port: server.localAddress.port ?? 0), on: group.next())
    defer {
      client.close()
      _ = server.shutdown(within: .zero)
    }
    try await body(client)
  }
}
