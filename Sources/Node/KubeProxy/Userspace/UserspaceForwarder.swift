internal import Host
internal import KubeObject
internal import Logging
internal import NFTables
internal import NIOCore
internal import Netlink
internal import Sockets

/// Forwards TCP and UDP through sockets of this process. Endpoints see the node as their client.
///
/// `@unchecked Sendable`: the state belongs to `loop`.
final class UserspaceForwarder: ServiceForwarder, @unchecked Sendable {
  /// How soon a taken port is tried again, and a new address of the node gets the node ports.
  private static let refreshInterval = TimeAmount.seconds(5)

  let loop: any EventLoop
  /// A TCP connection takes two descriptors, and a UDP flow one. The rest is for listeners.
  let connectionLimit: ConnectionLimit
  private var connectionShares: SocketShares
  private var flowShares: SocketShares
  private let logger: Logger
  private var layout = NetworkLayout()
  private var routes: [Frontend: Route] = [:]
  /// By frontend and local address. A node port has one on each address, so that UDP replies come from it.
  private var listeners: [Frontend: [IPAddress: EventLoopFuture<any Channel>]] = [:]
  private var failing: Set<Frontend> = []
  /// How many routes each cluster IP has.
  private var clusterIPs: [IPAddress: Int] = [:]
  private var nodeAddresses: Set<IPAddress> = []
  /// The TCP connections to endpoints, with those that are being opened.
  private var upstreams: [ObjectIdentifier: (channel: any Channel, from: Frontend, to: Destination)] = [:]
  private var picker = EndpointPicker()
  private var turns: [Frontend: Int] = [:]
  private var refresh: RepeatedTask?
  private var announcement: UserspaceProxy.Announcement?
  private var nextShareWarning = Duration.zero
  private var hasWarnedOfAddresses = false

  init(on loop: any EventLoop, logger: Logger) {
    self.loop = loop
    self.logger = logger
    let descriptors = FileLimit.raise()
    let maxConnections = min(max(8, descriptors / 4), 65_536)
    flowShares = SocketShares(capacity: min(maxConnections, 16_384))
    connectionShares = SocketShares(capacity: maxConnections)
    connectionLimit = ConnectionLimit(maximum: maxConnections) {
      logger.warning("connections are refused at the limit of open files; raise it, or use nftables")
    }
  }

  func apply(_ update: ProxyUpdate) async throws {
    try await loop.submit {
      if let layout = update.layout { return self.replace(layout, update.changes) }
      for change in update.changes { self.set(change.new, for: change.frontend) }
    }.get()
  }

  /// A frontend that cannot be served fails no update.
  func refusal(of layout: NetworkLayout, routes: [RouteChange]) -> String? { nil }

  /// A listener checks the endpoint of a flow at each datagram.
  func delete(_ flows: StaleFlows) {}

  /// A connection that was still being opened goes to the next endpoint.
  func reset(_ lost: LostConnections) async -> Int {
    let closing = loop.submit {
      let found = self.upstreams.values.filter { lost.contains($0.to, through: $0.from) }
      for upstream in found { upstream.channel.close(promise: nil) }
      for (frontend, listeners) in self.listeners where frontend.transport == .udp {
        for listener in listeners.values {
          listener.whenSuccess { $0.pipeline.fireUserInboundEventTriggered(lost) }
        }
      }
      return found.count
    }
    return (try? await closing.get()) ?? 0
  }

  /// The kernel repeats the end of a closed connection until its server responds.
  func resetServers(in ranges: [CIDR]) {}

  func stop() async {
    try? await loop.submit {
      self.refresh.take()?.cancel()
      for frontend in self.routes.keys { self.set(nil, for: frontend) }
      self.announcement = nil
    }.get()
  }

  // MARK: Connections

  func route(of frontend: Frontend) -> Route? { routes[frontend] }

  func mayBeTunnel(_ destination: Destination) -> Bool { layout.mayBeTunnel(destination) }

  func register(_ channel: any Channel, from frontend: Frontend, to endpoint: Destination) {
    let key = ObjectIdentifier(channel)
    upstreams[key] = (channel, frontend, endpoint)
    channel.closeFuture.whenComplete { _ in self.upstreams[key] = nil }
  }

  /// Counts a new connection or flow. Returns the namespace to release it for, or nil if it must be refused.
  func acquireShare(of frontend: Frontend) -> String? {
    guard let namespace = routes[frontend]?.namespace else { return nil }
    let isAcquired =
      frontend.transport == .tcp
      ? connectionShares.acquire(for: namespace) : flowShares.acquire(for: namespace)
    if !isAcquired, nextShareWarning <= Self.now {
      nextShareWarning = Self.now + .seconds(60)
      logger.warning(
        "connections are refused: namespace \(namespace) has its share of open files; raise their limit, or use nftables"
      )
    }
    return isAcquired ? namespace : nil
  }

  func releaseShare(of frontend: Frontend, for namespace: String) {
    if frontend.transport == .tcp {
      connectionShares.release(for: namespace)
    } else {
      flowShares.release(for: namespace)
    }
  }

  func choose(_ frontend: Frontend, client: IPAddress) -> EndpointPicker.Choice {
    guard let route = routes[frontend] else { return .refuse }
    let isInside =
      nodeAddresses.contains(client) || client == frontend.address
      || layout.podRanges.contains { $0.contains(client) }
    let turn = turns[frontend, default: 0]
    turns[frontend] = turn + 1
    let choice = picker.choose(route, client: client, isInside: isInside, turn: turn, at: Self.now)
    guard case .endpoints(let endpoints) = choice else { return choice }
    // An endpoint that is one of the proxy's own sockets would make a loop.
    let others = endpoints.filter { endpoint in
      if frontend.transport == .udp, layout.mayBeTunnel(endpoint) { return false }
      let target = Frontend(address: endpoint.address, transport: frontend.transport, port: endpoint.port)
      return listeners[target]?[endpoint.address] == nil
        && listeners[target.asNodePort]?[endpoint.address] == nil
    }
    guard let first = others.first else { return .refuse }
    bind(client, to: first, of: frontend)
    return .endpoints(others)
  }

  func bind(_ client: IPAddress, to endpoint: Destination, of frontend: Frontend) {
    if let route = routes[frontend] { picker.bind(client, to: endpoint, of: route, at: Self.now) }
  }

  private static var now: Duration { Clocks.uptime }

  // MARK: Listeners

  private func replace(_ layout: NetworkLayout, _ changes: [RouteChange]) {
    self.layout = layout
    for frontend in Set(routes.keys).subtracting(changes.map(\.frontend)) { set(nil, for: frontend) }
    for change in changes { set(change.new, for: change.frontend) }
    try? LoopbackAddresses.removeAll(except: Set(clusterIPs.keys))
    refreshListeners()
    guard refresh == nil else { return }
    refresh = loop.scheduleRepeatedTask(initialDelay: Self.refreshInterval, delay: Self.refreshInterval) {
      _ in
      self.refreshListeners()
    }
  }

  private func refreshListeners() {
    // A proxy that is still stopping may have had the name until now.
    announcement = announcement ?? UserspaceProxy.Announcement()
    let all = (try? InterfaceAddresses().list()) ?? []
    let addresses = Set(all.compactMap(\.ip).filter { !$0.isLinkLocal && clusterIPs[$0] == nil })
    let hasChanged = addresses != nodeAddresses
    nodeAddresses = addresses
    for frontend in hasChanged ? Array(routes.keys) : Array(failing) { reconcileListeners(of: frontend) }
  }

  private func set(_ route: Route?, for frontend: Frontend) {
    let (had, has) = (routes[frontend]?.kind == .clusterIP, route?.kind == .clusterIP)
    routes[frontend] = route
    if route == nil { turns[frontend] = nil }
    if had != has { count(clusterIP: frontend.address, by: has ? 1 : -1) }
    // A node port yields an address to the frontend that names it. The one that lets go must do so first.
    let rivals = !frontend.isNodePort && routes[frontend.asNodePort] != nil ? [frontend.asNodePort] : []
    for each in route == nil ? [frontend] + rivals : rivals + [frontend] { reconcileListeners(of: each) }
  }

  private func count(clusterIP address: IPAddress, by step: Int) {
    let count = clusterIPs[address, default: 0] + step
    clusterIPs[address] = count > 0 ? count : nil
    do {
      if count == 0 { try LoopbackAddresses.remove(address) }
      if count == 1, step > 0 { try LoopbackAddresses.add(address) }
    } catch {
      guard !exchange(&hasWarnedOfAddresses, with: true) else { return }
      logger.warning("cannot put cluster IPs on the loopback interface, which needs CAP_NET_ADMIN: \(error)")
    }
  }

  /// Without a listener the kernel refuses connections, as is right for a Service without endpoints.
  private func addresses(of frontend: Frontend) -> Set<IPAddress> {
    guard routes[frontend]?.hasEndpointsAnywhere == true, frontend.transport != .sctp else { return [] }
    guard frontend.isNodePort else { return [frontend.address] }
    return nodeAddresses.filter { address in
      address.family == frontend.address.family
        && layout.nodePortRanges?.contains { $0.contains(address) } != false
        && routes[Frontend(address: address, transport: frontend.transport, port: frontend.port)] == nil
    }
  }

  private func reconcileListeners(of frontend: Frontend) {
    let wanted = addresses(of: frontend)
    var current = listeners[frontend] ?? [:]
    for (address, listener) in current where !wanted.contains(address) {
      current[address] = nil
      listener.whenSuccess { $0.close(promise: nil) }
    }
    let missing = wanted.filter { current[$0] == nil }
    for address in missing {
      let local = Destination(address: address, port: frontend.port)
      current[address] =
        frontend.transport == .tcp
        ? TCPListener(frontend: frontend, forwarder: self).bind(to: local)
        : UDPListener.bind(to: local, frontend: frontend, forwarder: self)
    }
    listeners[frontend] = current.isEmpty ? nil : current
    let wasFailing = failing.remove(frontend) != nil
    for address in missing {
      current[address]?.whenFailure { error in
        self.listeners[frontend]?[address] = nil
        guard self.failing.insert(frontend).inserted, !wasFailing else { return }
        self.logger.warning("cannot listen on \(address.text) for \(frontend), and will retry: \(error)")
      }
    }
  }
}
