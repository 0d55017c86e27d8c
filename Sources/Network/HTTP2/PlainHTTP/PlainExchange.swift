package import NIOCore

/// One HTTP request that is not gRPC and its response, over HTTP/1.1 or HTTP/2. Both bodies are streams.
///
/// It is confined to its connection's event loop. Its ``CallHandler`` receives the request body in pieces of
/// any size. After the response has ended or the handler was cancelled, sending does nothing.
package protocol PlainExchange: AnyObject {
  var eventLoop: any EventLoop { get }
  /// HTTP/2's `:authority` appears as the header `host`.
  var request: PlainRequest { get }
  var remoteAddress: SocketAddress? { get }
  var usesTLS: Bool { get }
  /// The common name of the client's certificate, if that was verified.
  var clientCommonName: String? { get }
  /// Headers for the response, beside its type and length. Names are in lower case.
  var responseHeaders: Headers { get set }
  /// The bytes of the response that wait for the client.
  var bufferedBytes: Int { get }

  /// Starts the response. Without a `length`, its body is a stream.
  func sendHead(status: Int, contentType: String, length: Int?)
  /// Sends a part of the body, which is one chunk in HTTP/1.1.
  func send(_ bytes: ByteBuffer)
  func finish()
  /// While paused, no more of the request is read than is already on its way.
  func setReceivingPaused(_ isPaused: Bool)
}

extension PlainExchange {
  /// Sends a whole response.
  package func respond(_ response: PlainResponse) {
    sendHead(status: response.status, contentType: response.contentType, length: response.body.readableBytes)
    if request.method != "HEAD" { send(response.body) }
    finish()
  }

  /// Responds to a request that no router took, with a page of `responder`. A body is discarded, as in Go:
  /// Patroni sends one with `GET /version`.
  func servePage(from responder: PlainHTTPResponder?) {
    guard request.method == "GET" || request.method == "HEAD" else {
      return respond(PlainResponse(status: 405, text: "Only GET and HEAD are allowed.\n"))
    }
    guard let responder else {
      return respond(PlainResponse(status: 400, text: "This port speaks gRPC over HTTP/2.\n"))
    }
    let loop = eventLoop
    let bound = NIOLoopBound<any PlainExchange>(self, eventLoop: loop)
    responder(request) { response in loop.execute { bound.value.respond(response) } }
  }
}
