import EtcdAPI
import HTTP2
import NIOCore
import Synchronization

/// One request to the gateway. It passes JSON objects from the HTTP body to a service, and its responses back.
final class GatewayCall: CallHandler {
  /// A unary response of more bytes is converted away from the event loop.
  private static let largeResponseBytes = 128 << 10
  private static let overloaded = GRPCStatus(.resourceExhausted, "etcdserver: too many requests")

  private enum Credentials {
    case unchecked
    /// The rest of the body waits for the result.
    case checking(input: ByteBuffer, isEnded: Bool)
    case accepted
  }

  private let route: GatewayRoute
  private let gateway: Gateway
  /// It is nil once the response has ended or the client has gone.
  private var exchange: (any PlainExchange)?
  /// It starts with the first request.
  private var call: InProcessCall?
  private var splitter: JSONSplitter
  /// The only message of a method that streams no requests. It waits for the end of the body.
  private var request: [UInt8]?
  private var response = ByteBuffer()
  private var isPausedByService = false
  private var hasSentHead = false
  /// This call's share of the gateway's pending bytes.
  private var heldBytes = 0
  private var uncheckedBytes = 0
  private var credentials = Credentials.unchecked
  private var timer: Scheduled<Void>?

  init(_ route: GatewayRoute, _ exchange: any PlainExchange, _ gateway: Gateway) {
    self.route = route
    self.exchange = exchange
    self.gateway = gateway
    splitter = JSONSplitter(maxBytes: 2 * gateway.limits.maxMessageBytes, maxValues: gateway.limits.maxValues)
    startTimer()
  }

  // MARK: The client

  func received(_ bytes: ByteBuffer) {
    guard exchange != nil, request == nil else { return }
    switch credentials {
    case .accepted: split(bytes)
    case .unchecked:
      let limit = gateway.limits.maxUncheckedBytes
      let isWithinLimits =
        heldBytes + bytes.readableBytes <= limit.perRequest
        && gateway.uncheckedBytes.load(ordering: .relaxed) <= limit.total
      if isWithinLimits { split(bytes) } else { checkCredentials(holding: bytes) }
    case .checking(var input, _):
      // Releases the state's reference to the buffer, which could otherwise not grow in place.
      credentials = .unchecked
      input.writeImmutableBuffer(bytes)
      wait(with: input)
    }
  }

  private func checkCredentials(holding input: ByteBuffer) {
    wait(with: input)
    guard let exchange else { return }
    let headers = Self.metadata(in: exchange.request.headers)
    let check = gateway.checkCredentials(
      InProcessCall(path: route.rpc.path, headers: headers, on: exchange.eventLoop))
    check.assumeIsolated().whenSuccess { [self] refusal in
      guard case .checking(let input, let isEnded) = credentials else { return }
      if let refusal { return end(refusal) }
      credentials = .accepted
      self.exchange?.setReceivingPaused(isPausedByService)
      received(input)
      if isEnded { receivedEnd() }
    }
    if case .checking = credentials { self.exchange?.setReceivingPaused(true) }
  }

  private func wait(with input: ByteBuffer) {
    credentials = .checking(input: input, isEnded: false)
    if hold(splitter.pendingBytes + input.readableBytes) > gateway.limits.maxPendingBytes {
      end(Self.overloaded)
    }
  }

  private func split(_ bytes: ByteBuffer) {
    var bytes = bytes
    do throws(GRPCStatus) {
      // Like etcd, this ignores what follows the only message of a method.
      while exchange != nil, request == nil, let json = try splitter.next(&bytes) {
        if route.streamsRequests { try write(json) } else { request = json }
      }
      guard exchange != nil else { return }
      guard hold(splitter.pendingBytes + (request?.count ?? 0)) <= gateway.limits.maxPendingBytes else {
        throw Self.overloaded
      }
      if splitter.pendingBytes > 0, timer == nil { startTimer() }
    } catch {
      end(error)
    }
  }

  func receivedEnd() {
    guard exchange != nil else { return }
    if case .checking(let input, _) = credentials {
      return credentials = .checking(input: input, isEnded: true)
    }
    do throws(GRPCStatus) {
      guard splitter.pendingBytes == 0 else { throw GRPCStatus(.invalidArgument, "unexpected EOF") }
      if !route.streamsRequests { try write(request.take() ?? Array("{}".utf8)) }
      hold(0)
      timer.take()?.cancel()
      try startedCall()?.endWriting()
    } catch {
      end(error)
    }
  }

  func writable() {
    call?.resume()
  }

  func cancelled() {
    exchange = nil
    credentials = .unchecked
    timer.take()?.cancel()
    hold(0)
    call?.cancel()
  }

  /// Returns what all calls hold together.
  @discardableResult private func hold(_ bytes: Int) -> Int {
    let unchecked = if case .accepted = credentials { 0 } else { bytes }
    defer { (heldBytes, uncheckedBytes) = (bytes, unchecked) }
    gateway.uncheckedBytes.wrappingAdd(unchecked - uncheckedBytes, ordering: .relaxed)
    return gateway.pendingBytes.wrappingAdd(bytes - heldBytes, ordering: .relaxed).newValue
  }

  private func startTimer() {
    timer = exchange?.eventLoop.assumeIsolated().scheduleTask(in: gateway.limits.messageTimeout) {
      self.end(GRPCStatus(.deadlineExceeded, "the request's body did not arrive in time"))
    }
  }

  // MARK: The service

  private func write(_ json: [UInt8]) throws(GRPCStatus) {
    timer.take()?.cancel()
    let message = try route.protobuf(ofRequest: json)
    let limit = gateway.limits.maxMessageBytes
    guard message.readableBytes <= limit else {
      throw GRPCStatus(
        .resourceExhausted, "grpc: received message larger than max (\(message.readableBytes) vs. \(limit))")
    }
    try startedCall()?.write(message)
  }

  private func startedCall() throws(GRPCStatus) -> InProcessCall? {
    guard call == nil, let exchange else { return call }
    let headers = exchange.request.headers
    let deadline = try headers.first("grpc-timeout").map { text throws(GRPCStatus) in
      guard let timeout = InProcessCall.timeout(from: text) else {
        throw GRPCStatus(.invalidArgument, "invalid grpc-timeout")
      }
      return exchange.eventLoop.now + timeout
    }
    // The client's certificate is not passed on: users of the gateway authenticate with tokens.
    let call = InProcessCall(
      path: route.rpc.path, headers: Self.metadata(in: headers), on: exchange.eventLoop, deadline: deadline,
      remoteAddress: exchange.remoteAddress)
    call.onMessage = forward
    call.onEnd = finish
    call.onPause = { isPaused in
      self.isPausedByService = isPaused
      exchange.setReceivingPaused(isPaused)
    }
    call.backlog = { exchange.bufferedBytes }
    self.call = call
    call.start(gateway.services.handler(for:))
    return call
  }

  private static func metadata(in headers: Headers) -> Headers {
    let prefix = "grpc-metadata-"
    return Headers(
      headers.fields.compactMap { field in
        if field.name == "authorization" { return field }
        return field.name.hasPrefix(prefix) ? (String(field.name.dropFirst(prefix.count)), field.value) : nil
      })
  }

  private func forward(_ message: ByteBuffer) {
    guard route.streamsResponses else { return response = message }
    do throws(GRPCStatus) {
      sendLine(try route.json(ofResponse: message), status: 200)
    } catch {
      // The service is in the middle of sending, and does not expect to be cancelled there.
      let exchange = exchange.take()
      exchange?.eventLoop.assumeIsolated().execute {
        self.exchange = exchange
        self.end(error)
      }
    }
  }

  private func finish(_ status: GRPCStatus) {
    guard status.code == .ok, !route.streamsResponses, let exchange else { return end(status) }
    let (route, response, loop) = (route, response, exchange.eventLoop)
    let convert: @Sendable () -> PlainResponse = {
      do throws(GRPCStatus) {
        return PlainResponse(
          status: 200, contentType: "application/json", body: try route.json(ofResponse: response))
      } catch {
        return error.response
      }
    }
    cancelled()
    guard response.readableBytes > Self.largeResponseBytes else { return exchange.respond(convert()) }
    let bound = NIOLoopBound(exchange, eventLoop: loop)
    gateway.runBlocking {
      let converted = convert()
      loop.execute { bound.value.respond(converted) }
    }
  }

  /// A stream reports an error in its last line, and also by the HTTP status if that has not been sent.
  private func end(_ status: GRPCStatus) {
    guard let exchange else { return }
    if route.streamsResponses {
      let line = status.code == .ok ? "" : "{\"error\":\(status.json)}\n"
      sendLine(ByteBuffer(string: line), status: status.httpStatus)
      exchange.finish()
    } else {
      exchange.respond(status.response)
    }
    cancelled()
  }

  private func sendLine(_ line: ByteBuffer, status: Int) {
    if !hasSentHead { exchange?.sendHead(status: status, contentType: "application/json", length: nil) }
    hasSentHead = true
    exchange?.send(line)
  }
}
