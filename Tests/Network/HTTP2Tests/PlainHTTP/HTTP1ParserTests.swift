import HTTP2
import NIOCore
import NIOEmbedded
import Testing

struct HTTP1ParserTests {
  private final class Owner: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
  }

  /// Describes the parts of `text`, which arrives in reads of `cut` bytes. A body is one entry.
  private func parts(_ text: String, cut: Int = .max, responseTo method: String? = nil) throws -> [String] {
    let channel = EmbeddedChannel(handler: Owner())
    defer { _ = try? channel.finish() }
    let parser = HTTP1Parser(method == nil ? .request : .response, maxHeadBytes: 8192)
    parser.attach(to: try channel.pipeline.syncOperations.context(handlerType: Owner.self))
    if let method { parser.expectResponse(to: method) }
    var parts: [String] = []
    var body: [UInt8] = []
    var rest = Array(text.utf8)[...]
    do throws(HTTP1Error) {
      while !rest.isEmpty {
        var input = ByteBuffer(bytes: rest.prefix(cut))
        rest = rest.dropFirst(cut)
        while let part = try parser.next(&input) {
          switch part {
          case .head(let head): parts.append(method == nil ? head.target : "\(head.status) \(head.framing)")
          case .body(let bytes): body += bytes
          case .end:
            parts.append("[\(String(decoding: body, as: UTF8.self))]")
            body = []
          }
        }
      }
    } catch {
      parts.append("error \(error.status)")
    }
    return parts
  }

  @Test(arguments: [1, 3, Int.max])
  func `pipelined requests are read, also behind an upgrade`(cut: Int) throws {
    let stream = [
      "\r\nPOST /length HTTP/1.1\r\nContent-Length: 3\r\n\r\na\nb",
      "GET /upgrade HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n",
      "PUT /both HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: x\r\nContent-Length: 1\r\n\r\nc",
      "PUT /chunked HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\n\n\n\r\n1\r\nd\r\n0\r\nA: b\r\nC:\r\n\r\n",
      "GET /typed?\u{E9} HTTP/1.0\nHost: a\n\n",
    ]

    #expect(
      try parts(stream.joined(), cut: cut) == [
        "/length", "[a\nb]", "/upgrade", "[]", "/both", "[c]", "/chunked", "[\n\nd]", "/typed?%C3%A9", "[]",
      ])
  }

  @Test(arguments: [
    ("GET / HTTP/1.1\r\nA:", " ", 431), ("", "\r\n", 431), ("GET / HTTP/1.1\r\n", "A:\r\n", 431),
    ("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;", "x", 400),
    ("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", "0", 400),
    ("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n", "A: b\r\n", 400),
  ])
  func `filler without end is refused`(start: String, filler: String, status: Int) throws {
    #expect(try parts(start + String(repeating: filler, count: 9000), cut: 100).last == "error \(status)")
  }

  @Test(arguments: [
    ("GET / HTTP/1.2\r\n\r\n", 505), ("GET / HTTP/2.0\r\n\r\n", 505), ("GET /\r\n\r\n", 400),
    ("PUT / HTTP/1.1\r\nTransfer-Encoding: gzip\r\n\r\n", 501),
    ("PUT / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n", 501),
    ("PUT / HTTP/1.1\r\nContent-Length: 9223372036854775808\r\n\r\n", 400),
  ])
  func `a refusal has its status`(request: String, status: Int) throws {
    #expect(try parts(request) == ["error \(status)"])
  }

  @Test func `the request and the status decide whether a response has a body`() throws {
    let response = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"

    #expect(try parts(response, responseTo: "HEAD") == ["200 length(2)", "[]"])
    #expect(
      try parts("HTTP/1.1 100 Continue\r\n\r\n\(response)ab", responseTo: "PUT") == ["200 length(2)", "[ab]"])
    #expect(try parts("HTTP/1.1 204 No Content\r\n\r\n", responseTo: "GET").last == "[]")
    #expect(try parts("HTTP/1.0 200 OK\r\n\r\nab", responseTo: "GET") == ["200 untilClose"])
  }
}
