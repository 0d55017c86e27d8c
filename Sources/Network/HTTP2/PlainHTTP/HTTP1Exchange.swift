internal import NIOCore
internal import NIOHTTP1
internal import Sockets

/// One request of a ``PlainHTTPHandler``. It frames the response.
final class HTTP1Exchange: PlainExchange {
  let request: PlainRequest
  let usesTLS: Bool
  let clientCommonName: String?
  var responseHeaders = Headers()
  var handler: (any CallHandler)?
  /// Whether the connection may serve another request after this one.
  var keepsAlive: Bool
  var isRequestComplete: Bool
  private(set) var isReceivingPaused = false
  private(set) var hasSentHead = false
  private let channel: any Channel
  private let isVersion11: Bool
  private var isChunked = false
  /// It is nil once the exchange has ended.
  private var connection: PlainHTTPHandler?

  init(_ head: HTTP1Head, on channel: any Channel, of connection: PlainHTTPHandler) {
    request = PlainRequest(method: head.method, target: head.target, headers: head.headers)
    keepsAlive = head.keepsAlive && head.isVersion11 && !head.mayUpgrade
    isRequestComplete = head.framing == .none
    isVersion11 = head.isVersion11
    usesTLS = connection.usesTLS
    clientCommonName = connection.clientCommonName
    self.channel = channel
    self.connection = connection
  }

  var eventLoop: any EventLoop { channel.eventLoop }
  var remoteAddress: SocketAddress? { channel.remoteAddress }
  var bufferedBytes: Int { channel.unsentBytes }

  static func head(status: Int, _ fields: [(name: String, value: String)]) -> ByteBuffer {
    var bytes = ByteBuffer(
      string: "HTTP/1.1 \(status) \(HTTPResponseStatus(statusCode: status).reasonPhrase)\r\n")
    for field in fields { bytes.writeString("\(field.name): \(field.value)\r\n") }
    bytes.writeStaticString("\r\n")
    return bytes
  }

  func sendHead(status: Int, contentType: String, length: Int?) {
    hasSentHead = true
    isChunked = length == nil && isVersion11
    // The rest of a request that is refused early is not read.
    if length != nil, !isRequestComplete { keepsAlive = false }
    var fields = [(name: "Content-Type", value: contentType)] + responseHeaders.fields
    if let length { fields.append(("Content-Length", String(length))) }
    if isChunked { fields.append(("Transfer-Encoding", "chunked")) }
    if !keepsAlive { fields.append(("Connection", "close")) }
    connection?.write(Self.head(status: status, fields))
  }

  func send(_ bytes: ByteBuffer) {
    guard bytes.readableBytes > 0, let connection else { return }
    if isChunked { connection.write(ByteBuffer(string: String(bytes.readableBytes, radix: 16) + "\r\n")) }
    connection.write(bytes)
    if isChunked { connection.write(ByteBuffer(staticString: "\r\n")) }
  }

  func finish() {
    guard let connection = connection.take() else { return }
    handler = nil
    if isChunked { connection.write(ByteBuffer(staticString: "0\r\n\r\n")) }
    connection.endExchange(keepingAlive: keepsAlive && isRequestComplete)
  }

  func setReceivingPaused(_ isPaused: Bool) {
    guard isReceivingPaused != isPaused else { return }
    isReceivingPaused = isPaused
    if !isPaused { connection?.resumeLater() }
  }

  func cancel() {
    connection = nil
    handler.take()?.cancelled()
  }
}
