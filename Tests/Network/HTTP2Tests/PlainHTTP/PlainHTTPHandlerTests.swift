import NIOCore
import NIOEmbedded
import Testing

@testable import HTTP2

struct PlainHTTPHandlerTests {
  private func channel() throws -> EmbeddedChannel {
    let responder: PlainHTTPResponder = { request, respond in
      let text =
        "\(request.method) \(request.path) \(request.query ?? "-") \(request.headers.fields.map(\.value))"
      respond(PlainResponse(status: 200, text: text))
    }
    let channel = EmbeddedChannel(handler: PlainHTTPHandler(responder: responder, slot: nil))
    channel.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 1), promise: nil)
    return channel
  }

  private func response(to reads: [[UInt8]]) throws -> String {
    let channel = try channel()
    for bytes in reads { channel.pipeline.fireChannelRead(ByteBuffer(bytes: bytes)) }
    channel.embeddedEventLoop.run()
    var response = ""
    while let bytes = try channel.readOutbound(as: ByteBuffer.self) { response += String(buffer: bytes) }
    _ = try channel.finish(acceptAlreadyClosed: true)
    return response
  }

  @Test func `a GET is read byte by byte, with its raw query`() throws {
    let request = "GET /metrics?a=%20b HTTP/1.1\r\nHost: x\r\nAccept:  text/plain \r\n\r\n"

    let response = try response(to: request.utf8.map { [$0] })

    #expect(response.hasPrefix("HTTP/1.1 200 OK\r\n"))
    #expect(response.hasSuffix("\r\n\r\nGET /metrics a=%20b [\"x\", \"text/plain\"]"))
  }

  @Test(arguments: [
    ("POST / HTTP/1.1\r\n\r\n", 405),
    ("GET / HTTP/1.1\r\nTransfer-Encoding: gzip\r\n\r\n", 501),
    ("GET / HTTP/2.0\r\n\r\n", 400),
    ("GET  / HTTP/1.1\r\n\r\n", 400),
    ("GET * HTTP/1.1\r\n\r\n", 400),
    ("GET / HTTP/1.1\r\nA : b\r\n\r\n", 400),
    ("\u{16}\u{3}\u{1}", 400),
    ("GET /" + String(repeating: "a", count: 9000), 431),
  ])
  func `anything but a valid GET is refused`(request: String, status: Int) throws {
    #expect(try response(to: [Array(request.utf8)]).hasPrefix("HTTP/1.1 \(status) "))
  }

  @Test(arguments: [
    "Content-Length: 2\r\n\r\n{}", "Content-Length: 19\r\n\r\nGET /b HTTP/1.1\r\n\r\n",
    "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n", "Content-Length: 2\r\n\r\n",
  ])
  func `the body of a GET is ignored`(rest: String) throws {
    let response = try response(to: [Array("GET /a HTTP/1.1\r\n\(rest)".utf8)])

    #expect(response.hasPrefix("HTTP/1.1 200 OK\r\n"))
    #expect(response.contains("GET /a") && !response.contains("GET /b"))
  }

  @Test func `an incomplete request times out`() throws {
    let channel = try channel()
    try channel.writeInbound(ByteBuffer(string: "GET / HT"))

    channel.embeddedEventLoop.advanceTime(by: PlainHTTPHandler.requestTimeout - .seconds(1))
    #expect(channel.isActive)
    channel.embeddedEventLoop.advanceTime(by: .seconds(1))
    #expect(!channel.isActive)
  }

  @Test func `a mutated head gets a status line or no response`() throws {
    var random = SeededGenerator(state: 11)
    let good = Array("GET /a?b HTTP/1.1\r\nHost: x\r\nX: y\r\n\r\n".utf8)
    for _ in 0..<10_000 {
      var bytes = good
      for _ in 0..<Int.random(in: 1...5, using: &random) {
        bytes[Int.random(in: 0..<bytes.count, using: &random)] = .random(in: 0...255, using: &random)
      }
      let response = try response(to: [bytes])
      #expect(response.isEmpty || response.hasPrefix("HTTP/1.1 "))
    }
  }
}
