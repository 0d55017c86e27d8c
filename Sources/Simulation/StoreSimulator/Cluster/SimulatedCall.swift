internal import EtcdAPI
internal import EtcdServer
internal import HTTP2
internal import Keyspace
internal import Member
internal import NIOCore

/// One gRPC call from a client's machine to a member's real services, without HTTP/2. Messages arrive in order,
/// or the call ends. A call whose request or response meets a cut path may never end.
final class SimulatedCall: ServerCall {
  typealias Completion = (SimulatedCall, GRPCStatus) -> Void

  let path: String
  let headers: Headers
  let deadline: NIODeadline? = nil
  let remoteAddress: SocketAddress? = nil
  /// Whether the server's side has ended.
  private(set) var isEnded = false
  private(set) var bufferedBytes = 0
  /// What the member had applied when the call reached it; nil until then.
  private(set) var appliedAtArrival: UInt64?
  private(set) var evidence = ResponseRules.Evidence()
  /// The response of a call that is not a stream.
  private(set) var response = ByteBuffer()

  private unowned let world: World
  private unowned let server: SimulatedMember
  private let client: Int
  private let isStream: Bool
  private var onMessage: ((ByteBuffer) -> Void)?
  private var onEnd: Completion?
  private var loop: (any EventLoop)?
  private var handler: (any CallHandler)?
  private var lastArrival: UInt64 = 0
  private var isFull = false

  /// Sends `request`. With `onMessage` the call is a stream, and stays open for more requests.
  @discardableResult
  init(
    _ rpc: RPC, _ request: ByteBuffer, token: String?, from client: Int, to server: SimulatedMember,
    onMessage: ((ByteBuffer) -> Void)? = nil, onEnd: @escaping Completion
  ) {
    path = rpc.path
    headers = Headers(token.map { [("token", $0)] } ?? [])
    world = server.world
    self.server = server
    self.client = client
    isStream = onMessage != nil
    self.onMessage = onMessage
    self.onEnd = onEnd
    world.timeline.plan(after: world.network.delay(client, machine)) { [self] in arrive(request) }
  }

  private var machine: Int { server.process.machine }

  // MARK: The client's side

  /// Sends a further request on a stream that the server has accepted.
  func request(_ message: ByteBuffer) {
    guard handler != nil, !world.network.isCut(client, machine) else { return }
    atServer { $0.handler?.received(message) }
  }

  /// The client hears no more of the call.
  func cancel() {
    (onMessage, onEnd) = (nil, nil)
    if handler != nil { atServer { $0.abort() } }
  }

  private func atServer(_ action: @escaping (SimulatedCall) -> Void) {
    world.timeline.plan(after: world.network.delay(client, machine), for: server.process) { action(self) }
  }

  private func atClient(_ action: @escaping () -> Void) {
    lastArrival = max(world.now + world.network.delay(machine, client), lastArrival + 1)
    world.timeline.plan(at: lastArrival, action)
  }

  private func tellEnd(_ status: GRPCStatus) {
    // A client notices that a stream is dead sooner or later; for other calls it has its own timeout.
    guard isStream || !world.network.isCut(machine, client) else { return }
    atClient { [self] in
      let completion = onEnd
      (onMessage, onEnd) = (nil, nil)
      completion?(self, status)
    }
  }

  // MARK: The server's side

  var eventLoop: any EventLoop {
    guard let loop else { preconditionFailure("the call has not reached a member") }
    return loop
  }

  private func arrive(_ request: ByteBuffer) {
    guard !world.network.isCut(client, machine), server.isPowered else { return }
    guard server.isServing else {
      return tellEnd(GRPCStatus(.unavailable, "connection refused", isUnprocessed: true))
    }
    server.calls.append(self)
    world.timeline.plan(at: world.now, for: server.process) { [self] in accept(request) }
  }

  private func accept(_ request: ByteBuffer) {
    guard let member = server.member, let services = server.services, onEnd != nil else { return close() }
    loop = member.eventLoop
    evidence = ResponseRules.Evidence(
      machine: machine, arrivalEvent: world.timeline.eventCount, arrivalTime: world.now,
      arrivalRevision: world.truth.lastRevision, startRevision: server.startRevision)
    appliedAtArrival = member.keyspace.position.appliedIndex
    guard let accepted = services.handler(for: self) else { preconditionFailure("no route for \(path)") }
    guard !isEnded else { return }
    handler = accepted
    accepted.received(request)
    if !isStream, !isEnded { accepted.receivedEnd() }
  }

  func send(_ message: ByteBuffer) {
    guard !isEnded else { return }
    evidence.clockAtResponse = world.responses.clock(of: machine)
    guard isStream else { return response = message }
    guard !world.network.isCut(machine, client) else { return breakConnection() }
    bufferedBytes += message.readableBytes
    if bufferedBytes >= world.options.watchBufferBytes { isFull = true }
    atClient { [self] in
      bufferedBytes -= message.readableBytes
      onMessage?(message)
      guard isFull, bufferedBytes == 0 else { return }
      isFull = false
      world.coverage.reach(.streamFull)
      atServer { $0.handler?.writable() }
    }
  }

  func finish(_ status: GRPCStatus) {
    guard !isEnded else { return }
    close()
    tellEnd(status)
  }

  func finish(with message: ByteBuffer) {
    send(message)
    finish(.ok)
  }

  /// The member's process is gone. Its kernel closes the connection, unless the machine went with it.
  func serverDied(silently: Bool) {
    if !isEnded, isStream || !silently { tellEnd(Self.closed) }
    abort()
  }

  private static let closed = GRPCStatus(.unavailable, "connection closed")

  /// What is sent into a cut path is lost with the connection. The handler is sending, so it is told later.
  private func breakConnection() {
    isEnded = true
    tellEnd(Self.closed)
    world.timeline.plan(at: world.now, for: server.process) { self.abort() }
  }

  private func abort() {
    let cancelled = handler
    close()
    cancelled?.cancelled()
  }

  private func close() {
    isEnded = true
    handler = nil
    server.calls.removeAll { $0 === self }
  }
}
