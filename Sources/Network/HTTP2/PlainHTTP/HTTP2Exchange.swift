internal import NIOCore

/// A stream of a ``ServerConnection`` whose request is not gRPC.
final class HTTP2Exchange: PlainExchange {
  private let stream: ServerStream
  let request: PlainRequest
  var responseHeaders = Headers()

  init(_ stream: ServerStream) {
    self.stream = stream
    let head = stream.head
    let host = head.authority.isEmpty ? [] : [(name: "host", value: head.authority)]
    request = PlainRequest(
      method: head.method, target: head.path, headers: Headers(host + head.headers.fields))
  }

  var eventLoop: any EventLoop { stream.eventLoop }
  var remoteAddress: SocketAddress? { stream.remoteAddress }
  var usesTLS: Bool { stream.connection.usesTLS }
  var clientCommonName: String? { stream.clientCommonName }
  var bufferedBytes: Int { stream.bufferedBytes }

  func sendHead(status: Int, contentType: String, length: Int?) {
    var fields = [(name: ":status", value: String(status)), (name: "content-type", value: contentType)]
    if let length { fields.append(("content-length", String(length))) }
    let head = HeaderTemplate(
      (fields + responseHeaders.fields).map {
        .init(field: HeaderField(name: $0.name, value: $0.value, token: .other), indexing: .none)
      }, isReused: false)
    stream.connection.sendPlain(on: stream) { $0.sendHead(stream.slot, head) }
  }

  func send(_ bytes: ByteBuffer) {
    stream.connection.sendPlain(on: stream) { $0.sendData(stream.slot, bytes, last: false) }
  }

  func finish() {
    stream.connection.sendPlain(on: stream, finishing: true) { $0.sendEnd(stream.slot, .data) }
  }

  func setReceivingPaused(_ isPaused: Bool) {
    stream.setReceivingPaused(isPaused)
  }
}
