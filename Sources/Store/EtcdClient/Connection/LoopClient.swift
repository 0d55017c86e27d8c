package import EtcdAPI
package import HTTP2
package import NIOCore
internal import Timing

/// Something that wants a connection: a unary call, a watch, a lease's renewal.
package protocol PendingCall: AnyObject {
  /// The endpoint that failed it last; another is preferred.
  var avoidedEndpoint: Int? { get }
  func begin(on connection: any ClientConnection, endpoint: Int)
  /// No endpoint takes connections now. Returns whether to keep waiting for one.
  func waits(after failure: CallFailure) -> Bool
  /// It stays where it begins, so that others like it had better begin elsewhere.
  var isSpread: Bool { get }
  /// Whether it keeps its stream for an unlimited time.
  var isLongLived: Bool { get }
}

extension PendingCall {
  package var isSpread: Bool { false }
  package var isLongLived: Bool { true }
}

/// The client of one event loop: its connections to the endpoints, and the calls that are under way. All its
/// members are to be used on `eventLoop`; `EtcdClient` is what crosses threads. No thread, task or lock a call.
package final class LoopClient {
  /// How connections are made: on the loop that it's given, where it also answers.
  package typealias Connect = (
    Endpoint, any EventLoop, @escaping (Result<any ClientConnection, GRPCStatus>) -> Void
  ) -> Void

  package let eventLoop: any EventLoop
  package let endpoints: [Endpoint]
  package let options: ClientOptions
  private let connect: Connect
  var balancer: Balancer
  var avoidanceReview: Scheduled<Void>?
  var streams: [ObjectIdentifier: any MovableCall] = [:]
  private var connections: [(any ClientConnection)?]
  /// Further connections to each endpoint, for the long-lived streams that its first has no room for.
  private var overflow: [Int: [any ClientConnection]] = [:]
  private var overflowsOpening: Set<Int> = []
  /// The endpoints whose last further connection has failed, which was reported.
  private var overflowsFailing: Set<Int> = []
  private var waiting: [any PendingCall] = []
  /// Why each endpoint is not connected, if the TLS settings of the two sides do not fit.
  private var mismatches: [GRPCStatus?]
  private let login: Login?
  private var reconnection: Scheduled<Void>?
  package private(set) var isShutDown = false
  let deadlines: Deadlines
  let unaryMetadata: Headers

  package init(
    endpoints: [Endpoint], on eventLoop: any EventLoop, options: ClientOptions = ClientOptions(),
    connect: Connect? = nil
  ) {
    self.eventLoop = eventLoop
    self.endpoints = endpoints
    self.options = options
    self.connect = connect ?? Self.connectGRPC(options)
    self.balancer = Balancer(
      endpoints: endpoints.count, strategy: options.strategy, startingAt: options.firstEndpoint,
      seed: options.seed)
    self.connections = Array(repeating: nil, count: endpoints.count)
    self.mismatches = Array(repeating: nil, count: endpoints.count)
    self.login = options.credentials.map(Login.init)
    self.deadlines = Deadlines(eventLoop)
    self.unaryMetadata = options.requiresLeader ? Self.withLeader : Headers()
  }

  /// Has a member that knows no leader end the call instead of holding it.
  package static let withLeader = Headers([("hasleader", "true")])

  /// One message each way. `done` hears exactly one outcome, on the loop, never before this returns unless the
  /// client is shut down.
  package func call(
    _ rpc: RPC, _ message: ByteBuffer, kind: RetryPolicy.Kind, options: CallOptions = CallOptions(),
    done: @escaping (Result<ByteBuffer, CallFailure>) -> Void
  ) {
    dispatch(UnaryCall(self, rpc: rpc, message: message, kind: kind, options: options, done: done))
  }

  package var readyEndpoints: [Endpoint] {
    zip(endpoints, connections).compactMap { $1?.isUsable == true ? $0 : nil }
  }

  /// Calls that wait fail; calls under way may end; no call is taken any more.
  package func shutdown() {
    if isShutDown { return }
    isShutDown = true
    reconnection?.cancel()
    avoidanceReview?.cancel()
    streams = [:]
    deadlines.stop()
    let calls = waiting + (login?.takeWaiting() ?? [])
    waiting = []
    for pending in calls { _ = pending.waits(after: Self.shutDownFailure) }
    for connection in connections { connection?.closeGracefully() }
    connections = Array(repeating: nil, count: endpoints.count)
    for index in endpoints.indices { closeOverflow(index) }
  }

  static let shutDownFailure = CallFailure(
    GRPCStatus(.cancelled, "the client is shut down"), isSurelyUndone: true)

  /// Finds a connection for it, now or later.
  package func dispatch(_ pending: any PendingCall) {
    if isShutDown {
      _ = pending.waits(after: Self.shutDownFailure)
      return
    }
    if let login, login.holds(pending, of: self) { return }
    // Each round without a connection takes a link out of `ready`, so that there are few.
    while true {
      switch balancer.choose(at: .now(), avoiding: pending.avoidedEndpoint, spreading: pending.isSpread) {
      case .use(let index):
        guard let first = connections[index], first.isUsable else {
          lose(index)
          continue
        }
        guard let connection = pending.isLongLived ? streamConnection(index, first: first) : first else {
          waiting.append(pending)
          return openOverflow(index)
        }
        pending.begin(on: login?.authorizing(connection, for: pending) ?? connection, endpoint: index)
        return
      case .connect(let indices):
        waiting.append(pending)
        for index in indices { open(index) }
        return
      case .await:
        waiting.append(pending)
        return
      case .wait(let until):
        waiting.append(pending)
        reconnect(at: until)
        return
      }
    }
  }

  /// A call that gave up waiting.
  package func forget(_ pending: any PendingCall) {
    waiting.removeAll { $0 === pending }
    streams[ObjectIdentifier(pending)] = nil
    login?.forget(pending)
  }

  /// Leaves an endpoint alone for a while if it has refused a call as a learner, or as a removed, fenced or
  /// withdrawn member, and there is another one to try. Its open calls go on.
  package func skip(_ index: Int?, after status: GRPCStatus) {
    guard let index, RetryPolicy.isUnfitMember(status), let connection = connections[index],
      balancer.skip(index, at: .now())
    else { return }
    connections[index] = nil
    connection.closeGracefully()
    closeOverflow(index)
    keepConnected()
  }

  /// Closes the connections to a member that is known to be silent. Their calls fail or move on as when a member
  /// dies, and the member gets no others until it has accepted a new connection.
  package func abandon(_ index: Int) {
    let open = connections(to: index)
    overflow[index] = nil
    if connections[index] != nil { lose(index) }
    for connection in open { connection.close() }
  }

  func connections(to index: Int) -> [any ClientConnection] {
    [connections[index]].compactMap { $0 } + (overflow[index] ?? [])
  }

  /// Watches and leases never wait for a stream, and leave half of the first connection to unary calls.
  private func streamConnection(_ index: Int, first: any ClientConnection) -> (any ClientConnection)? {
    if first.openCalls < first.callLimit / 2 { return first }
    overflow[index]?.removeAll { !$0.isUsable }
    return overflow[index]?.first { $0.openCalls < max($0.callLimit, 1) }
  }

  private func openOverflow(_ index: Int) {
    guard overflowsOpening.insert(index).inserted else { return }
    connect(endpoints[index], eventLoop) { [weak self] result in
      guard let self, !self.isShutDown else {
        if case .success(let connection) = result { connection.close() }
        return
      }
      self.overflowsOpening.remove(index)
      switch result {
      case .success(let connection):
        self.overflowsFailing.remove(index)
        self.overflow[index, default: []].append(connection)
        self.dispatchWaiting()
      case .failure(let status): self.overflowRefused(index, status)
      }
    }
  }

  private func overflowRefused(_ index: Int, _ status: GRPCStatus) {
    if overflowsFailing.insert(index).inserted {
      options.warn?(
        "cannot open a further connection to \(endpoints[index]), so new watches and leases wait "
          + "while it is retried: \(status.message); check the limits on connections and open files")
    }
    reconnect(at: .now() + .milliseconds(200))
  }

  private func closeOverflow(_ index: Int) {
    for connection in overflow.removeValue(forKey: index) ?? [] { connection.closeGracefully() }
  }

  private func open(_ index: Int) {
    connect(endpoints[index], eventLoop) { [weak self] result in
      guard let self, !self.isShutDown else {
        if case .success(let connection) = result { connection.close() }
        return
      }
      switch result {
      case .success(let connection): self.opened(index, connection)
      case .failure(let status): self.refused(index, status)
      }
    }
  }

  private func opened(_ index: Int, _ connection: any ClientConnection) {
    connections[index] = connection
    mismatches[index] = nil
    balancer.connected(index)
    connection.onClose = { [weak self, closed = ObjectIdentifier(connection)] _ in
      guard let self, self.connections[index].map({ ObjectIdentifier($0) }) == closed else { return }
      self.lose(index)
    }
    dispatchWaiting()
    if avoidanceReview == nil { reviewAvoidedMembers() }
  }

  private func refused(_ index: Int, _ status: GRPCStatus) {
    let now = NIODeadline.now()
    balancer.refused(index, at: now)
    let isExhausted = balancer.isExhausted(at: now)
    mismatches[index] = status.code == .failedPrecondition ? status : nil
    // A mismatch is the more useful message, but calls only give up at once if every endpoint has one.
    var reported = mismatches.lazy.compactMap { $0 }.first ?? status
    if mismatches.contains(nil) { reported.code = .unavailable }
    let failure = CallFailure(reported, isSurelyUndone: true)
    let calls = waiting
    waiting = []
    for pending in calls {
      // Only a refusal by all of them counts as a try.
      if !isExhausted || pending.waits(after: failure) { dispatch(pending) }
    }
    keepConnected()
  }

  private func lose(_ index: Int) {
    connections[index] = nil
    balancer.lost(index)
    keepConnected()
  }

  private func dispatchWaiting() {
    let calls = waiting
    waiting = []
    for pending in calls { dispatch(pending) }
  }

  /// All strategies but `pinned` want all endpoints connected, whether or not a call waits.
  private func keepConnected() {
    guard options.strategy != .pinned, !isShutDown else { return }
    let now = NIODeadline.now()
    for index in balancer.toConnect(at: now) { open(index) }
    if balancer.hasResting { reconnect(at: balancer.earliestRetry(after: now)) }
  }

  private func reconnect(at time: NIODeadline) {
    if reconnection != nil { return }
    reconnection = eventLoop.assumeIsolated().scheduleTask(deadline: time) { [weak self] in
      guard let self, !self.isShutDown else { return }
      self.reconnection = nil
      self.keepConnected()
      self.dispatchWaiting()
    }
  }

  /// Each attempt that times out gives the next more time for its handshake, so that a member which is short of CPU or
  /// behind a full link is reached in the end.
  private static func connectGRPC(_ options: ClientOptions) -> Connect {
    let backoff = Backoff(initial: .zero, maximum: .seconds(30))
    var extraTimes: [Endpoint: TimeAmount] = [:]
    return { endpoint, eventLoop, completion in
      let (start, extraTime) = (eventLoop.now, extraTimes[endpoint] ?? .zero)
      options.connect(to: endpoint, on: eventLoop, extraHandshakeTime: extraTime).assumeIsolated()
        .whenComplete { result in
          let elapsed = eventLoop.now - start
          extraTimes[endpoint] =
            elapsed < options.connectTimeout ? nil : TimeAmount(backoff.delay(after: Duration(elapsed)))
          switch result {
          case .success(let connection): completion(.success(connection))
          case .failure(let error):
            completion(.failure(error as? GRPCStatus ?? GRPCStatus(.unavailable, "\(endpoint): \(error)")))
          }
        }
    }
  }
}
