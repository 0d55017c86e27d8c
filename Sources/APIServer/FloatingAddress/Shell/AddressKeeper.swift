import AddressAnnouncement
import ConnectionReset
import EtcdClient
import FailureDetection
import Glibc
import Host
import KubeObject
import LoadBalancer
import Logging
import NIOCore
import NIOPosix
import Sockets

/// Carries out what an `AddressElection` decides, and keeps the standbys' copies of the clients. All of it belongs to
/// the event loop of its socket.
final class AddressKeeper: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  /// Milliseconds between the rounds of tickles. They go on until a frozen holder's address has expired, because
  /// the pods on its machine reach the new holder only then.
  private static let ticklePauses = [0, 50, 100, 200, 300, 850, 1500, 2500]

  /// Only the holder sends more, with its clients.
  private static let maxStatusSize = 1024

  private let link: FloatingLink
  private let port: Int
  private let electionPort: Int
  private let balancer: LoadBalancer
  private let store: RecordStore
  private let loop: any EventLoop
  private let logger: Logger
  private var election: AddressElection
  private var socket: DatagramSender?
  private var timer: (deadline: Duration, task: Scheduled<Void>)?
  private var secret: [UInt8]?
  private var ownClients = ClientTable()
  private var holderClients = ClientTable()
  /// Every fifth ping carries the digests of the copy, and each one while that is being repaired.
  private var nextDigestsAt = Duration.zero
  /// The last two neighbors that have responded. Each round of probes asks them again.
  private var liveNeighbors: [IPAddress] = []
  /// The interface's hardware address at the last tick.
  private var hardwareAddress: [UInt8]
  private var storeFailure: (since: Duration, isReported: Bool)?
  /// Set while this balancer's connections are being reset, which precedes the removal of the address.
  private var releasing: EventLoopFuture<Void>?
  /// Nil once the keeper has ended.
  private var completion: EventLoopPromise<Void>?

  init(
    _ options: FloatingAddress.Options, link: FloatingLink, balancer: LoadBalancer, logger: Logger,
    completion: EventLoopPromise<Void>
  ) {
    self.link = link
    self.balancer = balancer
    self.logger = logger
    self.completion = completion
    (port, electionPort) = (options.port, options.electionPort)
    hardwareAddress = link.hardwareAddress
    loop = completion.futureResult.eventLoop
    store = RecordStore(options.store, address: link.address, on: loop)
    election = AddressElection(
      own: link.own, bounds: options.bounds, seed: .random(in: 0...UInt64.max), at: Self.uptime)
  }

  private static var uptime: Duration { .nanoseconds(NIODeadline.now().uptimeNanoseconds) }

  func channelActive(context: ChannelHandlerContext) {
    socket = DatagramSender(context.channel)
    tick()
  }

  func channelInactive(context: ChannelHandlerContext) {
    end(.failure(CommandFailure("the UDP socket for the other balancers was closed")))
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    guard let secret, let sender = TCPConnection.Endpoint(envelope.remoteAddress),
      let peer = IPAddress(bytes: sender.address), link.subnet.contains(peer),
      // The HMAC is computed on the thread that responds to pings, so strangers get little of it.
      envelope.data.readableBytes <= Self.maxStatusSize || peer == election.record?.holder,
      let message = BalancerMessage(decoding: envelope.data, from: peer, secret: secret)
    else { return }
    switch message {
    case .status(let status, let digests):
      handle(.status(status, from: peer))
      guard election.isHolding, status.revision == election.record?.revision else { return }
      for index in ownClients.buckets(differingFrom: digests, start: .random(in: 0..<ClientTable.bucketCount))
      {
        send(
          .clients(ownClients.clients(inBucket: index), bucket: index, revision: status.revision), to: peer)
      }
    case .clients(let clients, let bucket, let revision):
      guard election.record == AddressRecord(revision: revision, holder: peer) else { return }
      if let bucket {
        nextDigestsAt = .zero
        return holderClients.replaceBucket(bucket, with: clients)
      }
      for client in clients { holderClients.insert(client) }
    }
  }

  func clientChanged(_ client: ClientTable.Client, isOpen: Bool) {
    guard isOpen else { return ownClients.remove(client) }
    ownClients.insert(client)
    guard let revision = election.record?.revision else { return }
    for peer in election.standbys(at: Self.uptime) {
      send(.clients([client], bucket: nil, revision: revision), to: peer)
    }
  }

  func handle(_ input: AddressElection.Input) {
    guard completion != nil else { return }
    for output in election.handle(input, at: Self.uptime) { carryOut(output) }
    let deadline = election.deadline
    guard completion != nil, deadline != timer?.deadline else { return }
    timer?.task.cancel()
    let task = loop.assumeIsolated().scheduleTask(in: TimeAmount(deadline - Self.uptime)) { self.tick() }
    timer = (deadline, task)
  }

  private func tick() {
    timer = nil
    let claims = link.receive()
    if claims.contains(where: { $0.address == link.address }) {
      handle(.addressClaimed)
    } else if let neighbor = claims.last(where: \.isResponse)?.address {
      liveNeighbors = liveNeighbors.filter { $0 != neighbor }.suffix(1) + [neighbor]
      handle(.neighborResponded)
    }
    handle(.servers(isAnyReady: balancer.hasReadyServer))
    handle(.tick)
    let previous = exchange(&hardwareAddress, with: link.hardwareAddress)
    if previous != hardwareAddress, election.isHolding, completion != nil { link.announce() }
  }

  private func carryOut(_ output: AddressElection.Output) {
    guard completion != nil else { return }
    switch output {
    case .read: store.read(storeCompletion())
    case .swap(let revision): store.swap(revision: revision, to: link.own, secret: secret, storeCompletion())
    case .send(let status, let peer):
      let hasDigests = status.isRequest && peer == election.record?.holder && Self.uptime >= nextDigestsAt
      if hasDigests { nextDigestsAt = Self.uptime + .milliseconds(450) }
      send(.status(status, digests: hasDigests ? holderClients.digests : []), to: peer)
    case .probe(let includingNeighbors):
      link.solicit(link.address)
      guard includingNeighbors else { return }
      let clients = holderClients.clients + ownClients.clients
      for neighbor in Set(liveNeighbors + link.someNeighbors(clients: clients)) { link.solicit(neighbor) }
    case .checkPort: checkPort()
    case .hold(let until):
      do { try link.hold(for: until - Self.uptime) } catch {
        end(.failure(CommandFailure("cannot add \(link.address.text) to \(link.name): \(error)")))
      }
    case .announce: link.announce()
    case .resetClients: resetClients()
    case .suspend: removeAddress()
    case .release: release()
    case .report(let event): event.log(to: logger)
    case .exit: end(.success(()))
    }
  }

  private func send(_ message: BalancerMessage, to peer: IPAddress) {
    guard let secret,
      let target = try? SocketAddress(packedIPAddress: ByteBuffer(bytes: peer.bytes), port: electionPort)
    else { return }
    socket?.send(message.encoded(from: link.own, secret: secret), to: target)
  }

  private func checkPort() {
    guard let target = try? SocketAddress(ipAddress: link.address.text, port: port) else { return }
    let attempt = ClientBootstrap(group: loop).connectTimeout(.milliseconds(500)).connect(to: target)
    attempt.assumeIsolated().whenComplete { result in
      switch result {
      case .success(let channel): channel.close(promise: nil)
      case .failure(let error):
        if (error as? IOError)?.errnoCode == ECONNREFUSED { self.handle(.portRefused) }
      }
    }
  }

  private func storeCompletion() -> RecordStore.Completion {
    let askedAt = Self.uptime
    return { [self] result in
      switch result {
      case .success(let contents):
        if storeFailure?.isReported == true { logger.notice("the store responds again") }
        storeFailure = nil
        // A response that was overtaken may lack the secret. A deleted one is written again by the next swap.
        secret = contents.secret ?? secret
        handle(.record(contents.record, askedAt: askedAt))
      case .failure(let failure):
        let (since, isReported) = storeFailure ?? (Self.uptime, false)
        let isDue = Self.uptime - since >= .seconds(2)
        if isDue, !isReported, completion != nil {
          logger.warning(
            "cannot reach the store; check --etcd-servers, the certificates and the store's quorum",
            metadata: ["error": "\(failure)"])
        }
        storeFailure = (since, isDue)
      }
    }
  }

  private func resetClients() {
    guard let server = TCPConnection.Endpoint(address: link.address.bytes, port: UInt16(port)) else { return }
    let clients = exchange(&holderClients, with: ClientTable()).clients
    let connections = clients.compactMap { TCPConnection(client: $0, server: server) }
    guard !connections.isEmpty else { return }
    // A standby leaves the first round to the holder, which knows when the address has been announced.
    let pauses = Self.ticklePauses.dropFirst(election.isHolding ? 0 : 1)
    Task { [socket = link.tickles] in
      for pause in pauses {
        try? await Task.sleep(for: .milliseconds(pause))
        await socket.tickle(connections)
      }
    }
  }

  private func removeAddress() {
    do { try link.release() } catch {
      logger.error("cannot remove the address, so it stays until it expires", metadata: ["error": "\(error)"])
    }
  }

  private func release() {
    releasing = balancer.resetConnections().hop(to: loop).assumeIsolated().map { [self] in
      guard !election.isHolding else { return }
      removeAddress()
      // This resets the connections that were accepted during the first reset.
      _ = balancer.resetConnections()
    }.nonisolated()
  }

  private func end(_ result: Result<Void, any Error>) {
    guard let completion = completion.take() else { return }
    timer?.task.cancel()
    store.shutdown()
    socket?.channel.close(promise: nil)
    (releasing ?? loop.makeSucceededVoidFuture()).whenComplete { _ in completion.completeWith(result) }
  }
}
