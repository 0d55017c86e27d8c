internal import ConnectionReset
internal import KubeObject
internal import Logging
internal import NFTables
internal import NIOCore
internal import Netlink
internal import Programs
internal import Synchronization

/// Forwards with nftables. The program nft loads the table and adds chains, and everything else goes by netlink.
final class NFTablesForwarder: ServiceForwarder {
  private static let nft = Program("nft")
  /// A client responds to one tickle in 500 ms.
  private static let ticklePause = Duration.milliseconds(600)

  private let table: KernelTable
  private let loop: any EventLoop
  private let metrics: ProxyMetrics
  private let logger: Logger
  private let onLoss: @Sendable (_ reason: String) -> Void
  private var ruleset = Ruleset(NetworkLayout())
  private var monitor: NetlinkMonitor?
  /// Those of one update are deleted together, because the kernel visits every chain at each commit.
  private var unusedChains: [[String]] = []
  /// The servers' ends of the connections that were reset, until their nodes return. The oldest make way.
  private var halfOpen: [SocketEnds] = []
  private var resetTableRemoval: Task<Void, any Error>?

  /// `onLoss` is called when another program may have deleted something from the table.
  init(
    on loop: any EventLoop, metrics: ProxyMetrics, logger: Logger,
    onLoss: @escaping @Sendable (_ reason: String) -> Void
  ) throws {
    table = KernelTable(socket: try NetlinkSocket(.netfilter))
    self.loop = loop
    self.metrics = metrics
    self.logger = logger
    self.onLoss = onLoss
  }

  /// Throws unless the kernel would take the table from this process. It changes nothing.
  static func checkSupport(of layout: NetworkLayout = NetworkLayout()) async throws {
    try await check(script: TableTransaction().replacementScript(layout, affinity: []))
  }

  func refusal(of layout: NetworkLayout, routes: [RouteChange]) async throws -> String? {
    var ruleset = Ruleset(layout)
    return try await Self.refusal(
      of: ruleset.apply(routes).replacementScript(layout, affinity: []), by: Self.nft.name)
  }

  /// Only the status 1 judges the script. nft exits with 2 if it lacks memory, and with 3 if it gets no socket.
  static func refusal(of script: String, by program: String) async throws -> String? {
    do {
      try await check(script: script, with: Program(program))
      return nil
    } catch let failure as Program.Failure where failure.exitCode == 1 {
      return failure.description
    }
  }

  /// The kernel goes through the whole transaction, and then rolls it back.
  private static func check(script: String, with program: Program = nft) async throws {
    try await program.run(["--check", "-f", "-"], input: Array(script.utf8))
  }

  func apply(_ update: ProxyUpdate) async throws {
    if let layout = update.layout {
      try await replace(layout, routes: update.changes)
    } else {
      try await change(ruleset.apply(update.changes))
    }
  }

  func delete(_ flows: StaleFlows) {
    do {
      metrics.deletedFlows.add(try Conntrack(socket: table.socket).delete(flows))
    } catch {
      logger.warning(
        "cannot delete stale conntrack entries, so some clients may get no response: \(error)")
    }
  }

  /// Without its conntrack entry, the next packet of a connection gets a live endpoint, which responds with a reset.
  /// A tickle makes an idle client send one.
  func reset(_ lost: LostConnections) -> Int {
    do {
      let (count, connections) = try Conntrack(socket: table.socket).delete(lost)
      metrics.deletedFlows.add(count)
      halfOpen = (halfOpen + connections.map(\.server)).suffix(ResetTable.maxFlows)
      try Self.startTickling(connections.map(\.client))
      return connections.count
    } catch {
      logger.warning("cannot reset connections, so clients wait for their own timeouts: \(error)")
      return 0
    }
  }

  /// A tickle makes the server send a packet, to which `ResetTable` responds.
  func resetServers(in ranges: [CIDR]) async {
    guard !ranges.isEmpty else { return }
    let hasReturned = { (ends: SocketEnds) in ranges.contains { $0.contains(ends.local.address) } }
    let servers = halfOpen.filter(hasReturned)
    guard !servers.isEmpty else { return }
    halfOpen.removeAll(where: hasReturned)
    resetTableRemoval?.cancel()
    _ = await resetTableRemoval?.result
    defer { resetTableRemoval = Task.detached { try await NFTablesForwarder.removeResetTable() } }
    do {
      try await Self.nft.run(["-f", "-"], input: Array(ResetTable.script(adding: servers).utf8))
      try Self.startTickling(servers)
      logger.info("reset the servers' ends of \(servers.count) connections on nodes that have returned")
    } catch {
      logger.warning("cannot reset connections, so servers wait for their own timeouts: \(error)")
    }
  }

  private static func removeResetTable() async throws {
    try await Task.sleep(for: .seconds(ResetTable.lifetimeSeconds))
    try KernelTable(ResetTable.name, socket: NetlinkSocket(.netfilter)).delete()
  }

  private static func startTickling(_ sockets: [SocketEnds]) throws {
    let connections = sockets.compactMap { connection(client: $0.local, server: $0.remote) }
    for isIPv6 in Set(connections.map(\.isIPv6)) {
      let socket = try TickleSocket(isIPv6: isIPv6)
      Task.detached { await NFTablesForwarder.tickle(connections, through: socket) }
    }
  }

  private static func tickle(_ connections: [TCPConnection], through socket: TickleSocket) async {
    for round in 0..<3 {
      if round > 0 { try? await Task.sleep(for: ticklePause) }
      // A plain ACK would get a conntrack entry, and the client's response would pass as its reply, without NAT.
      await socket.tickle(connections, forms: [.synchronize])
    }
  }

  private static func connection(client: Destination, server: Destination) -> TCPConnection? {
    guard let client = TCPConnection.Endpoint(address: client.address.bytes, port: client.port),
      let server = TCPConnection.Endpoint(address: server.address.bytes, port: server.port)
    else { return nil }
    return TCPConnection(client: client, server: server)
  }

  func stop() async { await monitor.take()?.stop() }

  private func replace(_ layout: NetworkLayout, routes: [RouteChange]) async throws {
    await stop()
    ruleset = Ruleset(layout)
    unusedChains = []
    let transaction = ruleset.apply(routes)
    let clients = table.affinityEntries().filter { ruleset.uses(affinityTag: $0.tag) }
    let script = transaction.replacementScript(layout, affinity: clients)
    let generation = table.generation()
    try await Self.nft.run(["-f", "-"], input: Array(script.utf8), timeout: .seconds(300))
    let isIntact = Mutex(true)
    monitor = try await NetlinkMonitor.start(
      .netfilter, groups: [KernelTable.notificationGroup], ignoring: table.socket.portID, on: loop
    ) { [onLoss] event in
      if case .notification(let message) = event, !KernelTable.isDeletion(message, in: TableSchema.table) {
        return
      }
      // A flush is many notifications, and one replacement repairs them all.
      guard isIntact.withLock({ exchange(&$0, with: false) }) else { return }
      switch event {
      case .overflow: onLoss("nftables changed too fast to follow")
      case .notification: onLoss("another program has deleted rules")
      }
    }
    // The load is one commit. Any other may be a deletion from before the monitor started.
    if let generation, table.generation() == generation &+ 1 { return }
    if try !table.contains(chains: layout.fixedChains + transaction.newChains, elements: transaction.added) {
      onLoss("another program has deleted rules")
    }
  }

  private func change(_ transaction: TableTransaction) async throws {
    if !transaction.newChains.isEmpty {
      try await Self.nft.run(["-f", "-"], input: Array(transaction.chainScript.utf8))
    }
    try table.change(removing: transaction.removed, adding: transaction.added)
    // Before Linux 6.2 a chain stays in use for a moment after its last element is gone.
    unusedChains = (unusedChains + [transaction.unusedChains]).filter {
      (try? table.delete(chains: $0)) == nil
    }
    guard !transaction.unusedAffinityTags.isEmpty else { return }
    let clients = table.affinityEntries().filter { transaction.unusedAffinityTags.contains($0.tag) }
    // This fails if an entry has just expired. The others then expire too, and no rule looks at them meanwhile.
    try? table.change(removing: clients.map(\.element), adding: [])
  }
}
