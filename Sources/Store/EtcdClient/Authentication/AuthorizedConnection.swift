import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf

/// A connection whose calls carry a token. A call that is refused because of the token ends as unavailable and
/// unprocessed, so that its owner tries again as after a lost connection, and then gets a new token.
final class AuthorizedConnection: ClientConnection {
  private let connection: any ClientConnection
  private let token: String?
  private let login: Login

  init(_ connection: any ClientConnection, token: String?, login: Login) {
    self.connection = connection
    self.token = token
    self.login = login
  }

  var eventLoop: any EventLoop { connection.eventLoop }
  var isUsable: Bool { connection.isUsable }
  var openCalls: Int { connection.openCalls }
  var lastHeard: NIODeadline { connection.lastHeard }
  var callLimit: Int { connection.callLimit }
  var onClose: ((GRPCStatus) -> Void)? {
    get { connection.onClose }
    set { connection.onClose = newValue }
  }

  func start(
    path: String, metadata: Headers, timeout: TimeAmount?, receiver: any CallReceiver
  ) -> any ClientCall {
    var metadata = metadata
    if let token { metadata.fields.append(("token", token)) }
    let guarded = Receiver(receiver, of: self)
    let call = connection.start(path: path, metadata: metadata, timeout: timeout, receiver: guarded)
    if path == RPC.Watch.watch.path { guarded.watchCall = call }
    return call
  }

  func ping(_ done: @escaping (Result<TimeAmount, GRPCStatus>) -> Void) { connection.ping(done) }
  func closeGracefully() { connection.closeGracefully() }
  func close() { connection.close() }

  /// The last of these means that authentication was enabled after this client found it disabled.
  static func asksForNewToken(_ message: String) -> Bool {
    ["etcdserver: invalid auth token", "revision of auth store is old", "etcdserver: user name is empty"]
      .contains { message.hasSuffix($0) }
  }

  private final class Receiver: CallReceiver {
    /// A watch is refused in a message, and its stream stays open.
    var watchCall: (any ClientCall)?
    private let receiver: any CallReceiver
    private let connection: AuthorizedConnection
    private var refusal: String?

    init(_ receiver: any CallReceiver, of connection: AuthorizedConnection) {
      self.receiver = receiver
      self.connection = connection
    }

    func received(_ message: ByteBuffer) {
      guard let watchCall, let reason = Self.cancelReason(message), asksForNewToken(reason) else {
        return receiver.received(message)
      }
      refusal = reason
      watchCall.cancel()
    }

    func ended(_ status: GRPCStatus) {
      watchCall = nil
      guard status.code != .ok, asksForNewToken(refusal ?? status.message) else {
        return receiver.ended(status)
      }
      connection.login.discard(connection.token)
      receiver.ended(GRPCStatus(.unavailable, refusal ?? status.message, isUnprocessed: true))
    }

    /// Looks at the bytes first, so that events are not decoded twice.
    private static func cancelReason(_ message: ByteBuffer) -> String? {
      guard message.readableBytes < 256, message.readableBytesView.firstRange(of: "etcdserver: ".utf8) != nil,
        let response = try? ProtobufBytes.decode(Etcdserverpb_WatchResponse.self, message), response.canceled
      else { return nil }
      return response.cancelReason
    }
  }
}
