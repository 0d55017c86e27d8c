internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// Carries one watch on a stream of its own, and opens the next when that one ends. On its client's loop.
///
/// Streams share the loop's connections. One a watch lets each be asked how far it has come, and lets one
/// whose reader is slow be left alone: it ends its stream, and asks for the rest when there is room.
final class WatchLink: PendingCall, CallReceiver, MovableCall {
  private enum Phase {
    case running
    /// The mailbox is full.
    case held
    case ended
  }

  private let client: LoopClient
  private let mailbox: WatchMailbox
  private let key: [UInt8]
  private let end: [UInt8]
  private let previousValues: Bool
  private var position: WatchPosition
  private var phase = Phase.running
  private var call: (any ClientCall)?
  private var connection: (any ClientConnection)?
  private var reconnection = WatchReconnection()
  private var progress = ProgressRequests()
  private var trust = ProgressTrust.unknown
  /// Came while it wasn't known whether the member can be believed.
  private var unproven: Int64?

  init(
    _ client: LoopClient, prefix: [UInt8], after revision: Int64, previousValues: Bool, mailbox: WatchMailbox
  ) {
    self.client = client
    self.mailbox = mailbox
    self.previousValues = previousValues
    key = prefix.isEmpty ? [0] : prefix
    end = KeyRange.end(ofPrefix: prefix)
    position = WatchPosition(after: revision)
  }

  var isSpread: Bool { true }
  var avoidedEndpoint: Int? { reconnection.avoidedEndpoint }

  var location: (endpoint: Int, connection: any ClientConnection)? {
    guard call != nil, let endpoint = reconnection.endpoint, let connection else { return nil }
    return (endpoint, connection)
  }

  func move() {
    // It is no failure of the watch, which would delay the next stream.
    reconnection.recordSuccess()
    call?.cancel()
  }

  func start() {
    client.track(self)
    client.dispatch(self)
  }

  func cancel() {
    finish(.cancelled)
  }

  /// The mailbox has room again.
  func goOn() {
    guard case .held = phase else { return }
    phase = .running
    client.dispatch(self)
  }

  // MARK: The stream

  func begin(on connection: any ClientConnection, endpoint: Int) {
    guard case .running = phase else { return }
    reconnection.endpoint = endpoint
    self.connection = connection
    trust = .unknown
    unproven = nil
    position.reopen()
    let call = connection.start(
      path: RPC.Watch.watch.path, metadata: LoopClient.withLeader, timeout: nil, receiver: self)
    self.call = call
    call.send(
      StoreRequests.watch(from: key, end: end, revision: position.next, previousValues: previousValues))
  }

  func waits(after failure: CallFailure) -> Bool {
    if client.isShutDown { finish(.cancelled) }
    if case .running = phase { return true }
    return false
  }

  func received(_ message: ByteBuffer) {
    guard case .running = phase else { return }
    guard let response = try? WatchResponse(decoding: message) else {
      call?.cancel()
      return
    }
    let wasLive = position.isLive
    let output = position.received(response)
    if !wasLive, progress.isOpen { askForProgress() }
    switch output {
    case .changes(let changes, let revision):
      reconnection.recordSuccess()
      if !mailbox.put(changes, revision: revision) { hold() }
    case .progress(let revision, let isAsked): reached(revision, isAsked: isAsked)
    case .compacted(let oldest): finish(.compacted(oldest: oldest))
    case .ended(let reason):
      // Another member may do better, but not for ever.
      if reconnection.failures > 4 { finish(.refused(reason)) } else { call?.cancel() }
    case nil: break
    }
  }

  func ended(_ status: GRPCStatus) {
    (call, connection) = (nil, nil)
    guard case .running = phase else { return }
    if WatchReconnection.isFinal(status.code) { return finish(.refused(status.message)) }
    client.skip(reconnection.endpoint, after: status)
    let pause = reconnection.recordFailure()
    client.eventLoop.assumeIsolated().scheduleTask(in: pause) {
      if case .running = self.phase { self.client.dispatch(self) }
    }
  }

  private func hold() {
    phase = .held
    call?.cancel()
  }

  private func finish(_ failure: StoreFailure) {
    if case .ended = phase { return }
    phase = .ended
    client.forget(self)
    call?.cancel()
    mailbox.end(failure)
  }

  // MARK: Progress

  func requestProgress() {
    if progress.request() { askForProgress() }
  }

  private func askForProgress() {
    guard case .running = phase, position.isLive, let call else { return }
    if case .unknown = trust { learnTrust() }
    call.send(StoreRequests.progress)
    let question = progress.asked()
    client.eventLoop.assumeIsolated().scheduleTask(in: ProgressRequests.timeout) {
      if self.progress.isPending(question) { self.askForProgress() }
    }
  }

  private func learnTrust() {
    guard let connection else { return }
    VersionRequest.ask(connection) { [weak connection] version in
      guard let connection, connection === self.connection else { return }
      self.trust = ProgressTrust(version: version ?? "")
      if let revision = self.unproven.take() { self.reached(revision, isAsked: true) }
    }
  }

  private func reached(_ revision: Int64, isAsked: Bool) {
    guard isAsked else { return report(revision) }
    switch trust {
    case .unknown: unproven = revision
    case .exact: receivedResponse(revision)
    case .early:
      let call = call
      client.eventLoop.assumeIsolated().scheduleTask(in: ProgressTrust.lag) {
        if let call, call === self.call { self.receivedResponse(revision) }
      }
    }
  }

  private func receivedResponse(_ revision: Int64) {
    let asksAgain = progress.receivedResponse()
    report(revision)
    if asksAgain { askForProgress() }
  }

  private func report(_ revision: Int64) {
    guard case .running = phase, position.reached(revision) else { return }
    reconnection.recordSuccess()
    mailbox.put(progress: revision)
  }
}
