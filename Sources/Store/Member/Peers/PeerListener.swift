internal import Failpoints
internal import Logging
internal import NIOCore
internal import Raft
internal import StoreConfiguration

/// Accepts the peers' connections. A connection must send its hello within `handshakeTimeout`, and no other
/// frame is processed until the hello is accepted.
///
/// It is confined to the consensus loop's event loop.
final class PeerListener {
  /// One accepted connection.
  final class Connection {
    fileprivate(set) var hello: Hello?
    fileprivate(set) var lastHeard = NIODeadline.distantPast
    /// Whether the peer reads what is sent back over this connection.
    fileprivate(set) var hasControlLane = false
    fileprivate var isWithinFrame = false
    private var unsentBytes = 0
    private static let unsentLimit = 1 << 20
    fileprivate let connection: any PeerConnection
    /// Set by the `SnapshotReceiver` when it takes over a snapshot connection.
    var onSnapshotFrame: ((PeerFrame) -> Void)?
    var onClose: (() -> Void)?

    fileprivate init(_ connection: any PeerConnection) {
      self.connection = connection
    }

    func send(_ frame: PeerFrame) {
      connection.write(ByteBuffer(bytes: frame.encoded), taken: nil)
    }

    /// Returns false, and drops the frames, if the peer has stopped reading.
    func sendUnlessFull(_ frames: ByteBuffer) -> Bool {
      guard unsentBytes < Self.unsentLimit else { return false }
      let count = frames.readableBytes
      unsentBytes += count
      connection.write(frames) { [self] in unsentBytes -= count }
      return true
    }

    func setStallTimeout(_ timeout: TimeAmount) {
      connection.setStallTimeout(timeout)
    }

    func close() {
      connection.close()
    }
  }

  /// An unidentified client must not make this member buffer a frame of the full size.
  private static let handshakeFrameLength: UInt32 = 64 << 10
  /// Each peer dials its connections one at a time, so it needs only a few.
  private static let connectionLimit = 256
  private static let warningsPerSecond = 10

  private let eventLoop: any EventLoop
  private let logger: Logger
  private let handshakeTimeout: TimeAmount
  /// The reference is strong, as in `PeerLink`. `stop` and `abandon` break the cycle.
  private var owner: (any PeerListenerOwner)?
  private let traffic: PeerTraffic?
  private let speaksVersion4: Bool
  private var acceptors: [any PeerAcceptor] = []
  /// In the order of their arrival. They are closed in that order, so that a simulated run replays.
  private var connections: [Connection] = []
  /// The last consensus connection of each peer.
  private var newest: [MemberID: Connection] = [:]
  /// Anybody can send invalid frames, and the log is written on the consensus loop, so its rate is bounded.
  private var warnings = (since: NIODeadline.distantPast, count: 0)

  init(
    eventLoop: any EventLoop, logger: Logger, owner: any PeerListenerOwner, traffic: PeerTraffic? = nil,
    speaksVersion4: Bool = true, longestRoundTrip: TimeAmount = .seconds(1)
  ) {
    handshakeTimeout = longestRoundTrip * 5
    self.traffic = traffic
    self.speaksVersion4 = speaksVersion4
    self.eventLoop = eventLoop
    self.logger = logger
    self.owner = owner
  }

  func listen(on address: Address, of network: any PeerNetwork) -> EventLoopFuture<Void> {
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    return network.listen(address, on: eventLoop) { bound.value.accepted($0) }
      .map { bound.value.acceptors.append($0) }
  }

  /// Returns the consensus connection that the peer has dialed.
  func connection(from peer: MemberID) -> Connection? { newest[peer] }

  /// Returns the members in this slot from which a frame has arrived since the given time.
  func claimants(of slot: MemberSlot, since: NIODeadline) -> [MemberID] {
    newest.filter { slot.holds($0.key) && $0.value.lastHeard > since }.keys.sorted()
  }

  /// Closes all connections, to force new handshakes.
  func dropConnections() {
    for connection in connections { connection.close() }
  }

  func dropConnections(from slot: MemberSlot) {
    for peer in newest.keys.sorted() where slot.holds(peer) { newest[peer]?.close() }
  }

  func stop() {
    for acceptor in acceptors { acceptor.close() }
    for connection in connections { connection.close() }
    abandon()
  }

  /// Stops without closing any connection, as a crash does.
  func abandon() {
    owner = nil
  }

  private func accepted(_ stream: any PeerConnection) -> (any PeerReceiver)? {
    guard connections.count < Self.connectionLimit else { return nil }
    let connection = Connection(stream)
    let receiver = FrameReceiver()
    receiver.connection = stream
    connections.append(connection)
    receiver.maximumFrameLength = Self.handshakeFrameLength
    receiver.onFrame = { [unowned self, unowned receiver] frame in
      let wasGreeted = connection.hello != nil
      self.received(frame, on: connection)
      guard !wasGreeted, let hello = connection.hello else { return }
      receiver.maximumFrameLength = PeerFrame.maximumLength
      receiver.counters = traffic?[hello.from]
    }
    receiver.onReceivedAll = { [unowned self, unowned receiver] in
      connection.lastHeard = eventLoop.now
      if receiver.isWithinFrame, let hello = connection.hello, hello.purpose == .consensus {
        connection.isWithinFrame = true
        owner?.receivedPartOfFrame(from: hello.from, isLast: false)
      }
      owner?.receivedAll()
    }
    receiver.onClose = { [unowned self] in closed(connection, failure: $0) }
    let bound = NIOLoopBound(connection, eventLoop: eventLoop)
    eventLoop.scheduleTask(in: handshakeTimeout) {
      if bound.value.hello == nil { bound.value.close() }
    }
    return receiver
  }

  private func closed(_ connection: Connection, failure: PeerFrameError?) {
    if let failure, connection.hello != nil || mayWarnOfStranger() {
      logger.warning(
        "closing connection after an invalid peer frame",
        metadata: [
          "from": "\(connection.connection.remote)", "error": "\(failure)",
          "peer": "\(connection.hello.map { "\($0.from)" } ?? "unknown (no handshake)")",
        ])
    }
    connections.removeAll { $0 === connection }
    connection.onClose?()
    // An older connection that closes late says nothing about a peer that has come back.
    if let hello = connection.hello, newest[hello.from] === connection {
      newest[hello.from] = nil
      owner?.consensusConnectionClosed(from: hello.from)
    }
  }

  private func mayWarnOfStranger() -> Bool {
    if eventLoop.now >= warnings.since + .seconds(1) { warnings = (eventLoop.now, 0) }
    warnings.count += 1
    return warnings.count <= Self.warningsPerSecond
  }

  private func received(_ frame: PeerFrame, on connection: Connection) {
    if let hello = connection.hello {
      switch hello.purpose {
      case .consensus:
        if exchange(&connection.isWithinFrame, with: false) {
          owner?.receivedPartOfFrame(from: hello.from, isLast: true)
        }
        if case .report(.controlLaneOffer) = frame { connection.hasControlLane = true }
        owner?.received(frame, from: hello.from)
      case .snapshot: connection.onSnapshotFrame?(frame)
      case .inquiry: connection.close()
      }
      return
    }
    guard case .hello(let hello) = frame else { return connection.close() }
    let welcome = owner?.receivedHello(hello) ?? .refused(reason: "the peer is shutting down")
    connection.send(speaksVersion4 && hello.offersVersion4 ? .welcomeVersion4(welcome) : .welcome(welcome))
    Failpoints.reach(.peerWelcomeSent)
    // An inquiry does not say who asks, so it must not keep a connection that peers may need.
    guard case .accepted = welcome, hello.purpose != .inquiry else { return connection.close() }
    connection.hello = hello
    connection.connection.markEstablished()
    if hello.purpose == .consensus {
      newest[hello.from]?.close()
      newest[hello.from] = connection
    }
    owner?.connectionOpened(connection, from: hello)
  }
}

protocol PeerListenerOwner: AnyObject {
  /// Accepts or refuses a hello. Whatever must be recorded about an accepted peer is durable on return.
  func receivedHello(_ hello: Hello) -> Welcome
  func connectionOpened(_ connection: PeerListener.Connection, from hello: Hello)
  func received(_ frame: PeerFrame, from peer: MemberID)
  func receivedPartOfFrame(from peer: MemberID, isLast: Bool)
  /// All frames that had come from one connection have been handed over.
  func receivedAll()
  /// The newest consensus connection of the peer is closed.
  func consensusConnectionClosed(from peer: MemberID)
}
