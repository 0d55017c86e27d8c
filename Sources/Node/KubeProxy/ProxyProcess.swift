package import ComponentHost
internal import ControllerRuntime
internal import HTTP
internal import Host
internal import KubeObject
package import Logging
internal import MetricTypes
internal import NFTables
internal import NIOCore
internal import Netlink

package enum ProxyMode: String, CaseIterable, Sendable {
  case nftables
  case userspace
}

/// Runs the proxy: it carries out the updates of a `ServiceProxy`, and serves health and metrics.
package struct ProxyProcess: Sendable {
  package typealias ListenAddress = (host: String, port: Int)

  package var settings: ServiceProxySettings
  /// Nil for nftables where that works, and user space elsewhere.
  package var mode: ProxyMode?
  package var conntrack = ConntrackSettings()
  package var healthAddress: ListenAddress?
  package var metricsAddress: ListenAddress?
  private let logger: Logger
  private let metrics = ProxyMetrics()

  package init(_ settings: ServiceProxySettings, logger: Logger) {
    self.settings = settings
    self.logger = logger
  }

  /// Removes the table and the addresses that a proxy has left in this network namespace.
  package static func cleanUp() throws {
    try LoopbackAddresses.removeAll()
    // A kernel without netfilter has no table.
    guard let socket = try? NetlinkSocket(.netfilter) else { return }
    try KernelTable(socket: socket).delete()
    try KernelTable(ResetTable.name, socket: socket).delete()
  }

  /// Runs until the task is cancelled.
  package func run(on host: ComponentHost) async throws {
    // Anyone can connect to the health check ports, and nft cannot be started without descriptors.
    let descriptors = FileLimit.raise()
    var settings = settings
    if self.mode != .userspace { settings.matchesSockets = await ListeningSockets.canBeMatched() }
    // That check has covered the whole table.
    let mode = settings.matchesSockets ? .nftables : try await chooseMode()
    // There each frontend has a socket, and costs at least five entries.
    if mode == .userspace { settings.maxNamespaceEntries = min(settings.maxNamespaceEntries, descriptors) }
    var proxy = ServiceProxy(settings)
    // In user space the proxy would bind the ports itself, and keep a later program from starting.
    let programs = mode == .nftables ? ProgramObserver(file: settings.programPortsFile, logger: logger) : nil
    if let sockets = await programs?.observe() { proxy.observe(programSockets: sockets) }
    try await host.run(proxy) { link in
      var pollsOften = true
      var polling = programs.map { Self.poll($0, often: true, link) }
      defer { polling?.cancel() }
      let endpoints = ProxyEndpoints(link: link, metrics: metrics, mode: mode)
      let servers = [
        try await listen(healthAddress, flag: "--healthz-bind-address", endpoints, endpoints.health),
        try await listen(metricsAddress, flag: "--metrics-bind-address", endpoints, endpoints.status),
      ]
      let (ports, healthChecks) = AsyncStream.makeStream(of: HealthCheckServers.Input.self)
      async let serving: Void = HealthCheckServers(endpoints: endpoints, logger: logger).run(
        ports, healthChecks)
      let forwarder = try makeForwarder(mode, link)
      for await update in link.effects {
        // Health checks and the API connection are on the component's loop, and must not wait for a large update.
        await withTaskExecutorPreference(globalConcurrentExecutor) {
          await apply(update, with: forwarder, link)
        }
        guard !update.isTrial else { continue }
        if exchange(&pollsOften, with: update.followsListeners) != update.followsListeners {
          polling?.cancel()
          polling = programs.map { Self.poll($0, often: update.followsListeners, link) }
        }
        if let layout = update.layout { healthChecks.yield(.ranges(layout.nodePortRanges)) }
        if let ports = update.healthCheckPorts { healthChecks.yield(.ports(ports)) }
      }
      await forwarder.stop()
      await serving
      for server in servers { await server?.drain(deadline: .now()) }
    }
  }

  private static func poll(_ programs: ProgramObserver, often: Bool, _ link: ComponentLink<ServiceProxy>)
    -> Task<Void, Never>
  {
    let interval = often ? ListeningSockets.pollInterval : ListeningSockets.idlePollInterval
    return Task {
      repeat {
        guard let sockets = await programs.observe(), often else { continue }
        link.send { proxy, _ in
          proxy.observe(programSockets: sockets)
          return []
        }
      } while await Task.nextRound(of: interval)
    }
  }

  private func chooseMode() async throws -> ProxyMode {
    if mode == .userspace { return .userspace }
    do {
      try await NFTablesForwarder.checkSupport()
      return .nftables
    } catch {
      try Task.checkCancellation()
      guard mode == nil else {
        throw CommandFailure(
          "nftables cannot be used: \(error). Install nft and run as root, or use --proxy-mode userspace")
      }
      // A table shows that nftables has worked here. Deleting it for a passing failure would break connections.
      guard
        (try? KernelTable(socket: NetlinkSocket(.netfilter)).hasRules(in: TableSchema.dispatchChain)) != true
      else {
        throw CommandFailure(
          "the table \(TableSchema.table.name) stays in force, but cannot be updated: \(error). "
            + "Repair nft, or use --proxy-mode userspace")
      }
      logger.warning("nftables cannot be used, so connections are forwarded in user space: \(error)")
      return .userspace
    }
  }

  /// What the other mode has left would get in the way. A process that may not remove it has not made it.
  private func makeForwarder(_ mode: ProxyMode, _ link: ComponentLink<ServiceProxy>) throws
    -> any ServiceForwarder
  {
    logger.info("forwarding for the node \(settings.nodeName) in the mode \(mode.rawValue)")
    switch mode {
    case .userspace:
      try? KernelTable(socket: NetlinkSocket(.netfilter)).delete()
      return UserspaceForwarder(on: link.loop, logger: logger)
    case .nftables:
      try? LoopbackAddresses.removeAll()
      return try NFTablesForwarder(on: link.loop, metrics: metrics, logger: logger) { reason in
        link.send { proxy, time in
          let isNews = proxy.rulesWereLost(at: time)
          return isNews
            ? [.log(.warning, "\(reason), so the table \(TableSchema.table.name) is replaced")] : []
        }
      }
    }
  }

  private func apply(
    _ update: ProxyUpdate, with forwarder: any ServiceForwarder, _ link: ComponentLink<ServiceProxy>
  ) async {
    if update.isTrial, let layout = update.layout {
      return await runTrial(layout, routes: update.changes, with: forwarder, link)
    }
    let start = Clocks.monotonicNanoseconds()
    do {
      try await forwarder.apply(update)
    } catch {
      guard !Task.isCancelled else { return }
      metrics.failedUpdates.add(1)
      return link.send { proxy, time in
        if update.layout == nil { proxy.updateFailed(at: time) } else { proxy.replacementFailed(at: time) }
        return [.log(.error, "cannot update the rules, and will replace them all: \(error)")]
      }
    }
    // A reload of the firewall can also load the kernel module anew, with its defaults.
    if update.layout != nil { conntrack.apply(logger: logger) }
    if let lost = update.lostConnections {
      let (count, endpoints) = (await forwarder.reset(lost), lost.endpoints.sorted().map(\.description))
      logger.info("reset \(count) connections to failed API servers: \(endpoints.joined(separator: ", "))")
    }
    await forwarder.resetServers(in: update.returnedRanges)
    let applied = Clocks.monotonicNanoseconds()
    if let lost = update.lostServers, case let count = await forwarder.reset(lost), count > 0 {
      logger.info("reset \(count) connections to pods on lost nodes")
    }
    forwarder.delete(update.staleFlows)
    let end = Clocks.monotonicNanoseconds()
    let elapsed = end - start
    metrics.updateDurations.record(nanoseconds: elapsed)
    let (verb, count) = (update.layout == nil ? "changed" : "loaded", update.changes.count)
    logger.log(
      level: update.layout == nil ? .debug : .info, "\(verb) \(count) routes in \(elapsed / 1_000_000) ms")
    link.send { proxy, time in
      proxy.updateSucceeded(at: time, flowSearch: .nanoseconds(end - applied))
      return []
    }
  }

  private func runTrial(
    _ layout: NetworkLayout, routes: [RouteChange], with forwarder: any ServiceForwarder,
    _ link: ComponentLink<ServiceProxy>
  ) async {
    do {
      let refusal = try await forwarder.refusal(of: layout, routes: routes)
      guard !Task.isCancelled else { return }
      link.send { proxy, time in
        proxy.trialEnded(refusal: refusal, at: time)
        return []
      }
    } catch {
      guard !Task.isCancelled else { return }
      link.send { proxy, time in
        proxy.trialFailed(at: time)
        return [.log(.warning, "cannot find out which Services nft refuses, and will try again: \(error)")]
      }
    }
  }

  private func listen(
    _ address: ListenAddress?, flag: String, _ endpoints: ProxyEndpoints,
    _ handler: @escaping @Sendable (WebRequest) async -> WebResponse
  ) async throws -> WebServer? {
    guard let address else { return nil }
    do {
      return try await endpoints.listen(on: address.host, port: address.port, handler)
    } catch {
      throw CommandFailure(
        "cannot listen on \(address.host) port \(address.port): \(error); choose another \(flag), or '' for none"
      )
    }
  }
}
