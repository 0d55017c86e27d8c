internal import DequeModule
package import NIOCore
internal import NIOHTTP1

/// Reads HTTP/1.1 messages with NIOHTTP1's decoder, one part at a time and only when asked.
///
/// In a `ByteToMessageHandler`, the decoder would parse pipelined requests without bound, buffer whitespace
/// without counting it, and stop for good at an upgrade that is then refused. Here it gets one line at a time
/// and never a byte beyond the current message, so the rest stays in the owner's buffer.
///
/// The decoder passes its output down the pipeline. The parser is therefore a handler, which its owner adds
/// right behind itself with ``attach(to:)``.
package final class HTTP1Parser: ChannelInboundHandler {
  package typealias InboundIn = NIOAny

  package enum Kind {
    case request, response
  }

  package enum Part {
    case head(HTTP1Head)
    case body([UInt8])
    case end
  }

  private static let maxChunkLineBytes = 4096
  /// The end of the last chunk with data, the empty chunk, and 64 trailers.
  private static let maxLinesBetweenChunks = 66
  /// What a field costs beside its text, as in HTTP/2.
  private static let fieldOverhead = 32

  private let kind: Kind
  private let maxHeadBytes: Int
  private var owner: ChannelHandlerContext?
  private var decoder: (any ByteToMessageDecoder)?
  /// The bytes that the decoder has seen and still needs.
  private var retained = ByteBuffer()
  private var parts = Deque<Part>()
  private var failure: HTTP1Error?
  /// The rest of the current body, or nil outside a body.
  private var framing: HTTP1Head.Framing?
  /// A decoder stops after an upgrade, and keeps the storage of a large head.
  private var shouldReplaceDecoder = false
  private var progress = Progress()

  /// What has been read since the last part.
  private struct Progress {
    var bytes = 0
    var lines = 0
    var lineBytes = 0
    var requestLineSpaces = 0
    var isPastRequestLine = false
    var lastByte: UInt8?
  }

  package init(_ kind: Kind, maxHeadBytes: Int) {
    self.kind = kind
    self.maxHeadBytes = maxHeadBytes
  }

  /// Adds the parser to the pipeline behind its owner. If that fails, the channel is closed.
  package func attach(to context: ChannelHandlerContext) {
    do {
      try context.pipeline.syncOperations.addHandler(self, position: .after(context.handler))
      owner = context
    } catch {
      context.close(promise: nil)
    }
  }

  /// An estimate of the memory that an incomplete head or line takes.
  package var bufferedBytes: Int { progress.bytes + progress.lines * Self.fieldOverhead }

  /// Announces a request that was sent, because its method decides whether the response has a body.
  package func expectResponse(to method: String) {
    (currentDecoder() as? HTTPResponseDecoder)?.write(
      data: .head(HTTPRequestHead(version: .http1_1, method: HTTPMethod(rawValue: method), uri: "/")))
  }

  /// Takes the next part from `input`, or returns nil if more bytes are needed. Errors are final.
  package func next(_ input: inout ByteBuffer) throws(HTTP1Error) -> Part? {
    // The lines of a body are joined into one part.
    while failure == nil, input.readableBytes > 0, parts.isEmpty || hasOnlyBody, let owner {
      do throws(HTTP1Error) {
        try decode(try nextSlice(&input), owner)
      } catch {
        fail(error)
      }
    }
    if let part = parts.popFirst() { return part }
    if let failure { throw failure }
    return nil
  }

  private var hasOnlyBody: Bool {
    if parts.count == 1, case .body = parts[0] { true } else { false }
  }

  private func fail(_ error: HTTP1Error) {
    if failure == nil { failure = error }
  }

  // MARK: Input of the decoder

  private func nextSlice(_ input: inout ByteBuffer) throws(HTTP1Error) -> ByteBuffer {
    let available = input.readableBytes
    switch framing {
    case .length(let left) where left > 0:
      return input.readSlice(length: min(left, available)) ?? ByteBuffer()
    case .untilClose: return input.readSlice(length: available) ?? ByteBuffer()
    default: break
    }
    let lineFeed = input.withUnsafeReadableBytes { $0.firstIndex(of: UInt8(ascii: "\n")) }
    var line = input.readSlice(length: lineFeed.map { $0 + 1 } ?? available) ?? ByteBuffer()
    progress.bytes += line.readableBytes
    progress.lineBytes += line.readableBytes
    if lineFeed != nil { progress.lines += 1 }
    guard framing == nil else { return line }
    guard progress.bytes <= maxHeadBytes else { throw Self.headTooLarge }
    if kind == .request, !progress.isPastRequestLine {
      try adaptRequestLine(&line, isComplete: lineFeed != nil)
    }
    // RFC 9112 §2.2 allows a lone line feed in a head, as people type it. The decoder does not.
    let end = line.readableBytesView.suffix(2)
    if lineFeed != nil, (end.count == 2 ? end.first : progress.lastByte) != UInt8(ascii: "\r") {
      line.moveWriterIndex(to: line.writerIndex - 1)
      line.writeStaticString("\r\n")
    }
    progress.lastByte = end.last
    if lineFeed != nil { progress.lineBytes = 0 }
    return line
  }

  /// The decoder accepts runs of spaces and a missing version. It refuses bytes beyond ASCII, which curl
  /// leaves in a query and Go accepts, so they are percent-encoded.
  private func adaptRequestLine(_ line: inout ByteBuffer, isComplete: Bool) throws(HTTP1Error) {
    let view = line.readableBytesView
    progress.requestLineSpaces += view.count { $0 == UInt8(ascii: " ") }
    // Empty lines may come before a request.
    if isComplete, progress.lineBytes > 2 {
      progress.isPastRequestLine = true
      guard progress.requestLineSpaces == 2 else { throw HTTP1Error(reason: "malformed request line") }
    }
    guard view.contains(where: { $0 >= 0x80 }) else { return }
    line = ByteBuffer(
      bytes: view.flatMap { $0 < 0x80 ? [$0] : Array("%\(String($0, radix: 16, uppercase: true))".utf8) })
  }

  private func decode(_ slice: ByteBuffer, _ owner: ChannelHandlerContext) throws(HTTP1Error) {
    guard var decoder = currentDecoder() else { return }
    if retained.readableBytes == 0 { retained = slice } else { retained.writeImmutableBuffer(slice) }
    var buffer = ByteBuffer()
    swap(&buffer, &retained)
    do {
      _ = try decoder.decode(context: owner, buffer: &buffer)
    } catch {
      throw Self.refusal(error)
    }
    if buffer.readableBytes > 0 { retained = buffer }
    if framing == .chunked {
      guard progress.lineBytes <= Self.maxChunkLineBytes else { throw HTTP1Error(reason: "malformed chunk") }
      guard progress.lines <= Self.maxLinesBetweenChunks else {
        throw HTTP1Error(reason: "too many trailers")
      }
      if slice.readableBytesView.last == UInt8(ascii: "\n") { progress.lineBytes = 0 }
    }
    if shouldReplaceDecoder, framing == nil { removeDecoder() }
  }

  private func currentDecoder() -> (any ByteToMessageDecoder)? {
    guard decoder == nil, let owner else { return decoder }
    var limits = NIOHTTPDecoderLimitConfiguration()
    limits.maxHeaderFieldSize = maxHeadBytes
    limits.maxHeaderListSize = maxHeadBytes
    limits.maxHeaderFieldCount = maxHeadBytes / Self.fieldOverhead
    switch kind {
    case .request: decoder = HTTPRequestDecoder(limitConfiguration: limits)
    case .response: decoder = HTTPResponseDecoder(limitConfiguration: limits)
    }
    decoder?.decoderAdded(context: owner)
    return decoder
  }

  private func removeDecoder() {
    if let owner { decoder?.decoderRemoved(context: owner) }
    decoder = nil
    shouldReplaceDecoder = false
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    removeDecoder()
    owner = nil
  }

  // MARK: Output of the decoder

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard failure == nil else { return }
    do throws(HTTP1Error) {
      switch kind {
      case .request:
        switch Unwrapper<HTTPServerRequestPart>.unwrapInboundIn(data) {
        case .head(let head): receive(try HTTP1Head(head))
        case .body(let bytes): receive(bytes)
        case .end: receiveEnd()
        }
      case .response:
        switch Unwrapper<HTTPClientResponsePart>.unwrapInboundIn(data) {
        case .head(let head): receive(try HTTP1Head(head))
        case .body(let bytes): receive(bytes)
        case .end: receiveEnd()
        }
      }
    } catch {
      fail(error)
    }
    progress = Progress()
  }

  /// The decoder throws the same error.
  package func errorCaught(context: ChannelHandlerContext, error: any Error) {}

  private func receive(_ head: HTTP1Head) {
    framing = head.framing
    shouldReplaceDecoder = head.mayUpgrade || bufferedBytes > 8192
    parts.append(.head(head))
  }

  private func receive(_ bytes: ByteBuffer) {
    if case .length(let left) = framing { framing = .length(left - bytes.readableBytes) }
    var joined: [UInt8] = []
    if hasOnlyBody, case .body(let earlier) = parts.removeLast() { joined = earlier }
    bytes.withUnsafeReadableBytes { joined.append(contentsOf: $0) }
    if !joined.isEmpty { parts.append(.body(joined)) }
  }

  private func receiveEnd() {
    framing = nil
    parts.append(.end)
  }

  private static let headTooLarge = HTTP1Error(status: 431, reason: "the header is too large")

  private static func refusal(_ error: any Error) -> HTTP1Error {
    switch error as? HTTPParserError {
    case .headerOverflow: headTooLarge
    case .invalidVersion: HTTP1Error(status: 505, reason: "unsupported protocol version")
    case .invalidMethod: HTTP1Error(reason: "unknown method")
    case .invalidURL, .invalidConstant, .invalidStatus: HTTP1Error(reason: "malformed start line")
    case .invalidHeaderToken: HTTP1Error(reason: "malformed header field")
    case .invalidContentLength, .unexpectedContentLength: HTTP1Error(reason: "bad Content-Length")
    case .invalidChunkSize: HTTP1Error(reason: "malformed chunk size")
    default: HTTP1Error(reason: "malformed message")
    }
  }
}

/// NIO unwraps a `NIOAny` only for a handler that names the type.
private final class Unwrapper<Value>: ChannelInboundHandler {
  typealias InboundIn = Value
}
