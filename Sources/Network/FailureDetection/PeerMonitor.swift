import Host
import NIOCore
import Sockets
import Synchronization

/// Pings a group of servers for as long as it is referenced, and reports what `PeerLiveness` decides.
package final class PeerMonitor: Sendable {
  package struct Peer: Sendable, Hashable {
    /// A name or an address, without brackets.
    package var host: String
    package var port: Int

    package init(host: String, port: Int) {
      self.host = host
      self.port = port
    }
  }

  private struct Observer {
    let onVerdict: @Sendable (Int, PeerVerdict) -> Void
    let onResponding: @Sendable (Set<Int>) -> Void
  }

  private struct State {
    var liveness: PeerLiveness
    var addresses: [SocketAddress?]
    var sockets: [NIOBSDSocket.ProtocolFamily: EventLoopFuture<DatagramSender>] = [:]
    var timer: Scheduled<Void>?
    var observers: [Int: Observer] = [:]
    var lastObserver = 0
  }

  private struct Shared {
    weak var monitor: PeerMonitor?
  }

  private static let monitors = Mutex<[[Peer]: Shared]>([:])
  private static let lookupInterval = Duration.seconds(30)

  package let peers: [Peer]
  /// A ping's token is this plus the index of its peer. Whoever does not see the pings cannot forge a response.
  private let firstToken = UInt64.random(in: 0...UInt64.max)
  private let state: Mutex<State>
  private let onTick: @Sendable () -> Void

  /// `onTick` runs on the thread of the pings, at least once in each round. It must not block.
  package init(
    _ peers: [Peer], settings: PeerLiveness.Settings, onTick: @escaping @Sendable () -> Void = {}
  ) {
    self.onTick = onTick
    self.peers = peers
    let addresses = peers.map { try? SocketAddress(ipAddress: $0.host, port: $0.port) }
    let liveness = PeerLiveness(count: peers.count, settings: settings, jitter: .random(in: 0.75...1.25))
    state = Mutex(State(liveness: liveness, addresses: addresses))
    for index in peers.indices where addresses[index] == nil { keepResolving(index) }
    PingSocket.loop.execute { [weak self] in self?.tick() }
  }

  deinit { forEachSocket { $0.channel.close(promise: nil) } }

  /// The one monitor of this process for these servers, with the default settings.
  package static func shared(_ peers: [Peer]) -> PeerMonitor {
    monitors.withLock { monitors in
      if let monitor = monitors[peers]?.monitor { return monitor }
      let monitor = PeerMonitor(peers, settings: PeerLiveness.Settings())
      monitors[peers] = Shared(monitor: monitor)
      return monitor
    }
  }

  /// The servers that have failed and not recovered.
  package var failed: Set<Int> { state.withLock { Set(peers.indices.lazy.filter($0.liveness.hasFailed)) } }

  /// In the order of `peers`.
  package var verdicts: [PeerVerdict] { state.withLock { peers.indices.map($0.liveness.verdict) } }

  /// For how long the healthiest server has been healthy.
  package var longestHealth: Duration { state.withLock { $0.liveness.longestHealth(at: PingSocket.uptime) } }

  /// How long a server that pings the others must itself be unfit before it drains.
  package var ownDrainDelay: Duration {
    state.withLock { $0.liveness.drainDelay(of: nil, at: PingSocket.uptime) }
  }

  /// Postpones the cut of a server from which data has arrived. It takes a lock.
  package func recordProgress(of index: Int) { state.withLock { $0.liveness.recordProgress(of: index) } }

  /// The servers that have responded to pings, and are not suspected. Unlike a verdict, this needs no witness.
  package var responding: Set<Int> { state.withLock { $0.liveness.responding } }

  package var suspectedCount: Int {
    state.withLock { state in peers.indices.count { state.liveness.detector($0).isSuspected } }
  }

  /// The silence after which the server is suspected, or nil if it has never responded to a ping.
  package func timeout(of index: Int) -> Duration? {
    let detector = state.withLock { $0.liveness.detector(index) }
    return detector.isKnown ? detector.timeout(at: PingSocket.uptime) : nil
  }

  /// The closures run on the thread of the pings, so they must not block. The result is for `removeObserver`.
  @discardableResult
  package func observeVerdicts(
    _ onVerdict: @escaping @Sendable (_ index: Int, PeerVerdict) -> Void,
    onResponding: @escaping @Sendable (Set<Int>) -> Void = { _ in }
  ) -> Int {
    state.withLock { state in
      state.lastObserver += 1
      state.observers[state.lastObserver] = Observer(onVerdict: onVerdict, onResponding: onResponding)
      return state.lastObserver
    }
  }

  package func removeObserver(_ id: Int) { _ = state.withLock { $0.observers.removeValue(forKey: id) } }

  // MARK: On the thread of the pings

  private func tick() {
    let wasIdle = state.withLock { $0.liveness.isIdle }
    if wasIdle { forEachSocket { self.receiveWaiting(from: $0) } }
    for output in update({ $0.tick(at: PingSocket.uptime) }) {
      switch output {
      case .ping(let index): ping(index)
      case .verdict(let index, let verdict):
        for observer in state.withLock({ $0.observers.values }) { observer.onVerdict(index, verdict) }
      }
    }
    if state.withLock({ $0.liveness.isIdle }) != wasIdle {
      forEachSocket { try? $0.channel.syncOptions?.setOption(.autoRead, value: wasIdle) }
    }
    onTick()
    scheduleTick()
  }

  private func forEachSocket(_ body: @escaping @Sendable (DatagramSender) -> Void) {
    for socket in state.withLock({ $0.sockets.values }) { socket.whenSuccess(body) }
  }

  /// If a flood hides a response, the client is no longer idle, and the channel reads the rest.
  private func receiveWaiting(from socket: DatagramSender) {
    for _ in 0..<peers.count * 4 {
      guard let datagram = socket.takeDatagram(maxBytes: 64) else { return }
      receive(datagram)
    }
  }

  private func scheduleTick() {
    let delay = TimeAmount(state.withLock { $0.liveness.deadline } - PingSocket.uptime)
    let timer = PingSocket.loop.scheduleTask(in: delay) { [weak self] in
      if let self { tick() }
    }
    state.withLock { exchange(&$0.timer, with: timer) }?.cancel()
  }

  private func ping(_ index: Int) {
    guard let address = state.withLock({ $0.addresses[index] }) else { return }
    let datagram = Ping(token: firstToken &+ UInt64(index)).encoded
    socket(for: address.protocol)?.whenSuccess { $0.send(datagram, to: address) }
  }

  private func socket(for family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<DatagramSender>? {
    if let socket = state.withLock({ $0.sockets[family] }) { return socket }
    guard let socket = PingSocket.open(family, receive: { [weak self] in self?.receive($0) }) else {
      return nil
    }
    state.withLock { $0.sockets[family] = socket }
    socket.flatMap(\.channel.closeFuture).whenComplete { [weak self] _ in
      self?.state.withLock { $0.sockets[family] = nil }
    }
    return socket
  }

  private func receive(_ datagram: ByteBuffer) {
    guard let ping = Ping(decoding: datagram), let response = ping.response,
      let index = Int(exactly: ping.token &- firstToken),
      index < peers.count
    else { return }
    let hasMoved = update { liveness in
      let before = liveness.deadline
      liveness.receive(response, from: index, at: PingSocket.uptime)
      return liveness.deadline != before
    }
    if hasMoved { scheduleTick() }
  }

  /// Tells the observers if other servers respond afterwards.
  private func update<Value: Sendable>(_ change: (inout PeerLiveness) -> Value) -> Value {
    let (value, responding, observers) = state.withLock { state in
      let before = state.liveness.responding
      let value = change(&state.liveness)
      return (value, state.liveness.responding, state.liveness.responding == before ? [:] : state.observers)
    }
    for observer in observers.values { observer.onResponding(responding) }
    return value
  }

  private func keepResolving(_ index: Int) {
    Task { [weak self, peer = peers[index]] in
      while self != nil {
        let address = try? await BlockingThread.run {
          try SocketAddress.makeAddressResolvingHost(peer.host, port: peer.port)
        }
        if let address { self?.state.withLock { $0.addresses[index] = address } }
        try? await Task.sleep(for: address == nil ? .seconds(1) : Self.lookupInterval)
      }
    }
  }
}
