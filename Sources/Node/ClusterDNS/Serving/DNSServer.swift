package import ComponentHost
internal import ControllerRuntime
internal import Glibc
internal import Host
internal import KubeObject
package import Logging
internal import MetricTypes
internal import NIOCore
internal import NIOPosix
internal import Sockets

/// The sockets of a `NameServer`, on its own thread.
///
/// `@unchecked Sendable`: the state belongs to that thread.
package final class DNSServer: @unchecked Sendable {
  package struct Options: Sendable {
    package var port: Int
    /// 0 for no metrics.
    package var metricsPort = 0
    /// The longest time for which a response of an upstream server is cached.
    package var cacheTTL: Duration
    /// The file that the upstream servers are from, which is read again as it changes.
    package var resolvConf: String?
    /// Shared with the previous and the next server. See `Handover` and `ZoneFile`.
    package var runDirectory: String?
    /// The parent process, if it wants a heartbeat.
    package var supervisor: Int32?

    package init(port: Int, cacheTTL: Duration) {
      self.port = port
      self.cacheTTL = cacheTTL
    }
  }

  /// The seconds after which it serves without an API server. CoreDNS waits as long.
  private static let syncTimeout = 5
  private static let drainTime = TimeAmount.seconds(2)
  private static let reusePort = NIOBSDSocket.Option(rawValue: SO_REUSEPORT)

  private let link: ComponentLink<NameServer>
  private let options: Options
  private let forwarder: QueryForwarder
  private let queue: QueryQueue
  private let file: ZoneFile?
  private let logger: Logger
  private let metrics = QueryMetrics()
  private var handover: Handover
  private var listeners: [IPAddress: (tcp: any Channel, udp: any Channel)] = [:]
  private var connections = ClientLimit<IPAddress>(total: 256, perClient: 64, reserve: 1024)
  private var unanswered = 0
  private var waitsForSync = true

  package init(_ link: ComponentLink<NameServer>, options: Options, logger: Logger) {
    self.link = link
    self.options = options
    self.logger = logger
    forwarder = QueryForwarder(cacheTTL: options.cacheTTL, on: link.loop, logger: logger)
    queue = QueryQueue(on: link.loop)
    file = options.runDirectory.map { ZoneFile(in: $0, on: link.loop, logger: logger) }
    handover = Handover(directory: options.runDirectory, supervisor: options.supervisor, logger: logger)
  }

  /// Runs until it is cancelled, or its supervisor has been gone for too long. Throws if it cannot listen.
  package func run() async throws {
    var failure: (any Error)?
    var scrapes = options.metricsPort == 0 ? nil : makeMetricsListeners()
    do { try await serve(&scrapes) } catch { failure = error }
    await scrapes?.close()
    await drain()
    await file?.close()
    if let failure { throw failure }
  }

  private func makeMetricsListeners() -> MetricsListeners {
    MetricsListeners(port: options.metricsPort, logger: logger) { [link, metrics, forwarder] in
      var text = MetricText()
      metrics.write(into: &text)
      await link.read { _, _ in forwarder.cache }.write(into: &text)
      return await link.metrics() + text.bytes
    }
  }

  private func serve(_ scrapes: inout MetricsListeners?) async throws {
    var addresses: [IPAddress] = []
    var seconds = 0
    let pulse = Heartbeat.process?.makePulse()
    for await effect in link.effects {
      let isSynced = await link.read { server, _ in server.isSynced }
      switch effect {
      case .listen(let wanted): addresses = wanted
      case .tick:
        pulse?.beat()
        handover.tick()
        if handover.isExpired { return }
        if !isSynced, waitsForSync { stopWaitingForSync(after: seconds) }
        reloadUpstreams()
        seconds += 1
      }
      await followConfiguration()
      lookUpStubServers()
      do { try await listen(on: addresses) } catch {
        // A saved address may no longer be the machine's.
        if isSynced { throw error }
        if case .listen = effect { logger.warning("\(error)") }
      }
      if !listeners.isEmpty { handover.takeOver() }
      // The previous server has the port until it stops.
      if handover.predecessor == nil { await scrapes?.listen(on: listeners.keys.map(\.text)) }
      if handover.ownsDirectory, let file { await link.read { server, _ in file.saveIfDue(server) } }
    }
  }

  /// The saved zone is used early if no other server answers meanwhile. Without a zone, this server does not replace
  /// one that may have it.
  private func stopWaitingForSync(after seconds: Int) {
    let (isOverdue, predecessor) = (seconds >= Self.syncTimeout, handover.predecessor)
    if predecessor != nil { handover.standBy() }
    guard isOverdue || (seconds == 1 && predecessor == nil) else { return }
    let saved = file?.read()
    if saved == nil, let predecessor {
      guard seconds == Self.syncTimeout else { return }
      return logger.warning(
        "the cluster has not been read yet; until an API server responds, process \(predecessor) keeps answering"
      )
    }
    guard isOverdue || saved != nil else { return }
    waitsForSync = false
    let consequence = saved == nil ? "get SERVFAIL" : "are as they were last saved"
    logger.warning(
      "the cluster has not been read yet; until an API server responds, its names \(consequence)")
    link.send { server, _ in
      server.serveUnsynced(from: saved)
      return []
    }
  }

  private func followConfiguration() async {
    let needsSaved = await link.read { [forwarder] server, _ in
      forwarder.configuredServers = server.allUpstreams
      return server.needsSavedConfiguration
    }
    guard needsSaved else { return }
    let saved = file?.read()
    link.send { server, _ in
      server.restoreConfiguration(from: saved)
      return []
    }
  }

  private func lookUpStubServers() {
    link.send { [link, forwarder] server, _ in
      for name in server.beginLookups(at: forwarder.uptime) {
        forwarder.lookUp(name, at: server.upstreams) { address in
          link.send { server, _ in
            server.finishLookup(of: name, with: address, at: forwarder.uptime)
            return []
          }
        }
      }
      return []
    }
  }

  /// DHCP may write the file late. It is also empty for a moment while it is rewritten.
  private func reloadUpstreams() {
    guard let path = options.resolvConf, let servers = try? UpstreamServer.all(inFile: path),
      !servers.isEmpty
    else { return }
    link.send { server, _ in server.setUpstreams(servers) }
  }

  /// `respond` is called once, and never before this returns. It gets nil for what is no query. A datagram of a
  /// client that has too many waiting is dropped without a call.
  func answer(
    _ query: [UInt8], from client: IPAddress, over transport: Transport,
    respond: @escaping @Sendable ([UInt8]?) -> Void
  ) {
    guard transport == .tcp || queue.admits(client) else { return }
    unanswered += 1
    let counted = QueryMetrics.Query(query, over: transport, isIPv6: client.isIPv6)
    let arrival = ContinuousClock.now
    let finish: @Sendable ([UInt8]?, _ isForwarded: Bool) -> Void = { [self] response, isForwarded in
      unanswered -= 1
      if let response {
        metrics.record(counted, response: response, isForwarded: isForwarded, taking: .now - arrival)
      }
      respond(response)
    }
    queue.add(for: client) { [link, forwarder] in
      link.send { server, _ in
        switch server.resolve(query, from: client, over: transport) {
        case .ignore: finish(nil, false)
        case .respond(let bytes): finish(bytes, false)
        case .forward(let query): forwarder.forward(query, for: client) { finish($0, true) }
        }
        return []
      }
    }
  }

  // MARK: Sockets

  private func listen(on addresses: [IPAddress]) async throws {
    for (address, channels) in listeners where !addresses.contains(address) {
      channels.tcp.close(promise: nil)
      channels.udp.close(promise: nil)
      listeners[address] = nil
    }
    for address in addresses where listeners[address] == nil {
      var opened: (any Channel)?
      do {
        let local = try SocketAddress(ipAddress: address.text, port: options.port)
        let tcp = try await listenForConnections(at: local)
        opened = tcp
        listeners[address] = (tcp, try await listenForDatagrams(at: local))
      } catch {
        opened?.close(promise: nil)
        throw CommandFailure(
          "cannot listen on \(address.text) port \(options.port): \(error); choose another --bind-address or --port"
        )
      }
      logger.info("serving DNS on \(address.text) port \(options.port)")
    }
  }

  /// Leaves new queries to the next server, and answers those that have arrived.
  private func drain() async {
    forwarder.configuredServers = []
    for (tcp, udp) in listeners.values {
      tcp.close(promise: nil)
      // A socket that is connected to itself gets no more datagrams, but keeps those that it has, and can still send.
      _ = try? udp.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) {
        descriptor in
        udp.localAddress?.withSockAddr { connect(descriptor, $0, socklen_t($1)) }
      }
    }
    let deadline = link.loop.now + Self.drainTime
    repeat {
      // `Task.sleep` would return at once, because the task is cancelled.
      try? await link.loop.scheduleTask(in: .milliseconds(50)) {}.futureResult.get()
    } while unanswered > 0 && link.loop.now < deadline
    for (_, udp) in listeners.values { udp.close(promise: nil) }
  }

  private func listenForDatagrams(at address: SocketAddress) async throws -> any Channel {
    try await DatagramBootstrap(group: link.loop)
      .channelOption(.maxMessagesPerRead, value: 256)
      .channelOption(.socketOption(.so_rcvbuf), value: 1 << 20)
      .channelOption(.socketOption(Self.reusePort), value: options.runDirectory == nil ? 0 : 1)
      .channelInitializer { $0.pipeline.addHandler(UDPHandler(self, socket: DatagramSender($0))) }
      .bind(to: address).get()
  }

  private func listenForConnections(at address: SocketAddress) async throws -> any Channel {
    try await ServerBootstrap(group: link.loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.socketOption(Self.reusePort), value: options.runDirectory == nil ? 0 : 1)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 1024))
      .childChannelInitializer { [self] channel in
        guard let client = channel.remoteAddress.flatMap(IPAddress.init(of:)),
          connections.acquire(for: client)
        else { return channel.close() }
        channel.closeFuture.whenComplete { _ in self.connections.release(for: client) }
        return channel.pipeline.addHandler(TCPHandler(self, client: client))
      }
      .bind(to: address).get()
  }
}
