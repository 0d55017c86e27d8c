internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// Asks the member at the other end of a connection for its version. On the connection's loop.
final class VersionRequest: CallReceiver {
  private let completion: (String?) -> Void
  private var version: String?

  private init(_ completion: @escaping (String?) -> Void) {
    self.completion = completion
  }

  /// `completion` receives nil if the request fails.
  static func ask(_ connection: any ClientConnection, _ completion: @escaping (String?) -> Void) {
    let request = VersionRequest(completion)
    let call = connection.start(
      path: RPC.Maintenance.status.path, metadata: Headers(), timeout: .seconds(5), receiver: request)
    call.sendLast(ByteBuffer())
  }

  func received(_ message: ByteBuffer) {
    version = try? ProtobufBytes.decode(Etcdserverpb_StatusResponse.self, message).version
  }

  func ended(_ status: GRPCStatus) {
    completion(version)
  }
}
