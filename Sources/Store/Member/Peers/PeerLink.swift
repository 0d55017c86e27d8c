internal import Failpoints
internal import Logging
internal import MetricTypes
internal import NIOCore
internal import Raft
internal import Sockets
internal import StoreConfiguration
internal import Timing

/// This member's outgoing connection to whichever directory holds a slot. It dials, shakes hands, sends, and
/// redials. An open link delivers frames in order or closes, and frames that are queued when it closes are
/// lost.
///
/// It is confined to the consensus loop's event loop.
final class PeerLink {
  private enum State {
    case idle
    case dialing
    case handshake(any PeerConnection, as: MemberID)
    case open(any PeerConnection, peer: MemberID)
    case stopped
  }

  let slot: MemberSlot
  let longestRoundTrip: TimeAmount
  var backlog = Backlog()
  /// The peer's state at the last handshake.
  private(set) var peerState: Hello.MembershipState?
  /// Whether the peer of the last handshake understands protocol 4.
  private(set) var speaksVersion4 = false
  /// Whether the last response was a redirect.
  private(set) var wasRedirected = false
  /// Whether the next hello is to introduce this member. Either the peer does not know it, or the peer cannot take
  /// part before it has dialed this member, which may have moved since the peer last saw the member table.
  private(set) var needsIntroduction = false
  /// Whether a first attempt to connect and shake hands has ended, in whatever way.
  private(set) var wasTried = false
  /// Why the last attempt to connect failed, or nil if it got as far as the handshake.
  private(set) var dialFailure: ConnectionFailure?
  /// The URL of the present or last connection.
  private(set) var target: MemberURL?
  private var targets: [MemberURL] = []
  private var nextTarget = 0
  private let traffic: PeerTraffic
  private var counters: PeerTraffic.Counters
  private let network: any PeerNetwork
  private let eventLoop: any EventLoop
  private let logger: Logger
  /// The reference is strong, because one weak reference slows down all reference counting of an object.
  /// `stop` and `abandon` break the cycle.
  private var owner: (any PeerLinkOwner)?
  private var state = State.idle
  private var outgoing = ByteBuffer()
  /// The frames for the control lane since `flush`.
  private var control: (lane: PeerListener.Connection, frames: ByteBuffer)?
  /// The last delay before a redial, or zero after a successful handshake.
  private var redialDelay = Duration.zero
  private var unsent = UnsentBytes()
  /// A peer that restarts need not wait for this: it dials this member, which then dials back at once.
  private static let backoff = Backoff(initial: .milliseconds(5), maximum: .milliseconds(200))

  init(
    slot: MemberSlot, traffic: PeerTraffic, network: any PeerNetwork, eventLoop: any EventLoop,
    logger: Logger, longestRoundTrip: TimeAmount, owner: any PeerLinkOwner
  ) {
    self.slot = slot
    self.longestRoundTrip = longestRoundTrip
    self.traffic = traffic
    counters = traffic[slot.initialID]
    self.network = network
    self.eventLoop = eventLoop
    self.logger = logger
    self.owner = owner
  }

  /// The member at the other end; nil unless the link is open.
  var peer: MemberID? {
    if case .open(_, let peer) = state { return peer }
    return nil
  }

  var isBacklogged: Bool { backlog.isDelaying(at: eventLoop.now) }

  /// Sets the URLs that later dials try in turn. An open connection stays, even to another URL: a member's new URL
  /// enters the table before the member listens there, and may be a mistake.
  func setTargets(_ urls: [MemberURL]) {
    guard urls != targets else { return }
    targets = urls
    nextTarget = 0
  }

  /// Dials at once, unless a connection is open or being opened.
  func dial() {
    eventLoop.preconditionInEventLoop()
    guard case .idle = state, !targets.isEmpty else { return }
    let target = targets[nextTarget]
    self.target = target
    state = .dialing
    Failpoints.reach(.peerDialling)
    let receiver = FrameReceiver()
    receiver.onFrame = { [self, unowned receiver] in
      received($0)
      if peer != nil { receiver.counters = counters }
    }
    receiver.onReceivedAll = { [self] in if peer != nil { owner?.receivedAll() } }
    receiver.onClose = { [self] _ in closed() }
    let network = network.transport(usingTLS: target.usesTLS).allowing(roundTrip: longestRoundTrip)
    network.dial(target.address, on: eventLoop, receiver: receiver) { [self] result in
      if case .success(let connection) = result { receiver.connection = connection }
      dialed(result)
    }
  }

  func send(_ frame: PeerFrame) {
    guard case .open = state else { return }
    frame.write(to: &outgoing)
  }

  /// Sends a frame that other links may share. It is copied only if it has to join others.
  func send(encoded frame: ByteBuffer) {
    guard case .open = state else { return }
    if outgoing.readableBytes == 0 { outgoing = frame } else { outgoing.writeImmutableBuffer(frame) }
  }

  func send(_ frame: PeerFrame, over lane: PeerListener.Connection) {
    var frames = control.take()?.frames ?? ByteBuffer()
    frame.write(to: &frames)
    control = (lane, frames)
  }

  func ping(at now: NIODeadline) {
    send(.ping(now.uptimeNanoseconds))
    backlog.sentPing(at: now)
  }

  func setStallTimeout(_ timeout: TimeAmount) {
    if case .open(let connection, _) = state { connection.setStallTimeout(timeout) }
  }

  /// Hands what `send` gathered to the socket, in one write.
  func flush() {
    if let (lane, frames) = control.take(), lane.sendUnlessFull(frames) {
      counters.sentBytes.add(UInt64(frames.readableBytes))
    }
    guard outgoing.readableBytes > 0, case .open(let connection, _) = state else { return }
    let bytes = outgoing
    outgoing = ByteBuffer()
    let count = bytes.readableBytes
    let tracked = unsent.add(count)
    Failpoints.reach(.peerBeforeSend)
    guard !unsent.isFull else {
      logger.warning("closing connection to slow peer: send buffer is full", metadata: ["peer": "\(name)"])
      connection.close()
      return
    }
    counters.sentBytes.add(UInt64(count))
    backlog.sent(bytes: count)
    guard let tracked else { return connection.write(bytes, taken: nil) }
    connection.write(bytes) { [self] in unsent.remove(tracked) }
  }

  /// Closes an open connection, to force a new handshake.
  func drop() {
    if case .open(let connection, _) = state { connection.close() }
  }

  private var name: String { (peer ?? slot.initialID).description }

  func stop() {
    let last = state
    abandon()
    switch last {
    case .handshake(let connection, _), .open(let connection, _): connection.close()
    case .idle, .dialing, .stopped: break
    }
  }

  /// Stops without closing the connection, as a crash does.
  func abandon() {
    state = .stopped
    owner = nil
  }

  private func dialed(_ result: Result<any PeerConnection, any Error>) {
    if case .stopped = state {
      if case .success(let connection) = result { connection.close() }
      return
    }
    switch result {
    case .success(let connection):
      dialFailure = nil
      guard connection.isActive, let hello = owner?.hello(for: self) else { return redial() }
      state = .handshake(connection, as: hello.from)
      connection.write(ByteBuffer(bytes: PeerFrame.hello(hello).encoded), taken: nil)
      Failpoints.reach(.peerHelloSent)
      let bound = NIOLoopBound((self, connection), eventLoop: eventLoop)
      // One round trip is for TLS, and one for the hello.
      eventLoop.scheduleTask(in: longestRoundTrip * 2) {
        let (link, connection) = bound.value
        if case .handshake(let waiting, _) = link.state, waiting === connection { waiting.close() }
      }
    case .failure(let error):
      dialFailure = ConnectionFailure(error)
      redial()
    }
  }

  private func received(_ frame: PeerFrame) {
    switch (state, frame) {
    case (.handshake(let connection, let name), .welcome(let welcome)):
      speaksVersion4 = false
      received(welcome, on: connection, as: name)
    case (.handshake(let connection, let name), .welcomeVersion4(let welcome)):
      speaksVersion4 = true
      received(welcome, on: connection, as: name)
    case (.open, .consensus), (.open, .leaseQuery), (.open, .leaseResponse), (.open, .pong), (.open, .report):
      owner?.received(frame, inControlLaneOf: self)
    case (.open(let connection, _), _), (.handshake(let connection, _), _):
      logger.warning("unexpected response from peer", metadata: ["peer": "\(name)"])
      connection.close()
    case (.idle, _), (.dialing, _), (.stopped, _): break
    }
  }

  /// A response is void if this member has changed its ID since it sent the hello as `name`.
  private func received(_ welcome: Welcome, on connection: any PeerConnection, as name: MemberID) {
    guard let owner, name == owner.hello(for: self).from else { return connection.close() }
    guard case .accepted(let peer, let membershipState, let incarnation) = welcome else {
      owner.linkRefused(self, welcome)
      if case .redirected = welcome { wasRedirected = true } else { wasRedirected = false }
      needsIntroduction = wasRedirected
      return connection.close()
    }
    (wasRedirected, needsIntroduction) = (false, false)
    guard owner.isWelcome(peer, membershipState, incarnation: incarnation, over: self) else {
      needsIntroduction = speaksVersion4
      return connection.close()
    }
    // The owner may have stopped this link meanwhile.
    guard case .handshake = state else { return }
    redialDelay = .zero
    backlog = Backlog()
    unsent = UnsentBytes()
    outgoing.clear()
    peerState = membershipState
    counters = traffic[peer]
    wasTried = true
    state = .open(connection, peer: peer)
    owner.linkOpened(self, to: peer)
  }

  private func closed() {
    switch state {
    case .open(_, let peer):
      redial()
      owner?.linkClosed(self, to: peer)
    case .handshake: redial()
    case .idle, .dialing, .stopped: break
    }
  }

  private func redial() {
    // A URL that has just worked is tried again first.
    if peer == nil, target == targets.dropFirst(nextTarget).first, !targets.isEmpty {
      nextTarget = (nextTarget + 1) % targets.count
    }
    counters.sendFailures.add()
    wasTried = true
    state = .idle
    redialDelay = Self.backoff.delay(after: redialDelay)
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    eventLoop.scheduleTask(in: TimeAmount(redialDelay)) { bound.value.dial() }
  }
}

protocol PeerLinkOwner: AnyObject {
  func hello(for link: PeerLink) -> Hello
  /// Returns whether the peer that responded is acceptable. If it is not, nothing is sent to it.
  func isWelcome(
    _ peer: MemberID, _ membershipState: Hello.MembershipState, incarnation: UInt64, over link: PeerLink
  ) -> Bool
  func linkOpened(_ link: PeerLink, to peer: MemberID)
  func linkClosed(_ link: PeerLink, to peer: MemberID)
  func linkRefused(_ link: PeerLink, _ refusal: Welcome)
  func received(_ frame: PeerFrame, inControlLaneOf link: PeerLink)
  func receivedAll()
}
