internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// Asks the member at the other end of a connection for its version. On the connection's loop.
final class VersionQuestion: CallReceiver {
  private let answer: (String?) -> Void
  private var version: String?

  private init(_ answer: @escaping (String?) -> Void) {
    self.answer = answer
  }

  /// `answer` hears nil where there is none.
  static func ask(_ connection: any ClientConnection, _ answer: @escaping (String?) -> Void) {
    let question = VersionQuestion(answer)
    let call = connection.start(
      path: RPC.Maintenance.status.path, metadata: Headers(), timeout: .seconds(5), receiver: question)
    call.sendLast(ByteBuffer())
  }

  func received(_ message: ByteBuffer) {
    version = try? ProtobufBytes.decode(Etcdserverpb_StatusResponse.self, message).version
  }

  func ended(_ status: GRPCStatus) {
    answer(version)
  }
}
