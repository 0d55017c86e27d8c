internal import ComponentMetrics
package import ControllerRuntime
internal import HTTP
package import KubeClient
internal import KubeObject
package import Logging
internal import MetricTypes
package import NIOCore
internal import NIOPosix
internal import Sockets
package import TLS

/// Runs any `Component` against API servers: watches, requests, events, leader election, health and metrics.
///
/// The component has one thread. The election and the health endpoints have another, with a connection of their
/// own, so a busy component does not lose its Lease.
package struct ComponentHost: Sendable {
  package struct Options: Sendable {
    /// The user agent, and so the field manager.
    package var name: String
    package var config: KubeConfig
    /// Requests a second and at once, apart from watches and Leases. Nil for no limit.
    package var rateLimit: (rate: Double, burst: Int)?
    /// A connection that is silent for this long is pinged. A server that hangs is left after about twice as long.
    package var pingAfter = Duration.seconds(2)
    /// The service accounts that requests name. If it is empty, all requests use the identity of the process.
    package var serviceAccounts: [String] = []
    /// Nil if the component always leads.
    package var election: LeaderElection.Settings?
    /// A second component, which also works while this process stands by.
    package var unelected: (any Component)?
    package var serving: Serving?

    package init(name: String, config: KubeConfig) {
      self.name = name
      self.config = config
    }
  }

  /// Where `/healthz`, `/livez`, `/readyz`, `/metrics` and `/metrics/slis` are served.
  package struct Serving: Sendable {
    package var address: String
    package var port: Int
    package var tls: TLSServerContext

    package init(address: String, port: Int, tls: TLSServerContext) {
      self.address = address
      self.port = port
      self.tls = tls
    }
  }

  /// A standby should be at work within 0.3 seconds of a SIGTERM.
  private static let drainTime = Duration.milliseconds(100)
  private static let releaseTime = Duration.seconds(1)

  private let options: Options
  private let logger: Logger

  package init(_ options: Options, logger: Logger) {
    self.options = options
    self.logger = logger
  }

  /// A client whose connections are on another loop, for traffic that must not hold up the component's thread.
  /// The caller closes it.
  package func makeClient(on loop: any EventLoop) throws(KubeConfigError) -> KubeClient {
    try ComponentClients.client(options.config, options, loop, limit: options.rateLimit)
  }

  /// Runs until the task is cancelled, and then releases the Lease. Throws only if it cannot start.
  package func run<Hosted: Component>(_ component: Hosted) async throws {
    try await run(component) { _, _ in { await Self.untilCancelled() } }
  }

  /// Also runs `process`, on the component's thread, to carry out the component's effects. The host stops when
  /// that returns or throws, which it must do when it is cancelled.
  package func run<Hosted: HostedComponent>(
    _ component: Hosted, process: @escaping @Sendable (ComponentLink<Hosted>) async throws -> Void
  ) async throws {
    try await run(component) { driver, clients in
      let (effects, continuation) = AsyncStream.makeStream(of: Hosted.Effect.self)
      driver.afterInputs = { for effect in $0.takeEffects() { continuation.yield(effect) } }
      let link = ComponentLink(driver, effects: effects, client: clients.requests) {
        await metricsPage(driver, nil)
      }
      return { try await driver.executor.prefer { try await process(link) } }
    }
  }

  /// Prepares the driver before it starts, and returns what runs for as long as the host does.
  private typealias Lifetime<Hosted: Component> = (ComponentDriver<Hosted>, ComponentClients) ->
    @Sendable () async throws -> Void

  private static func untilCancelled() async {
    while !Task.isCancelled { try? await Task.sleep(for: .seconds(3600)) }
  }

  private func run<Hosted: Component>(_ component: Hosted, lifetime: Lifetime<Hosted>) async throws {
    let threads = MultiThreadedEventLoopGroup(numberOfThreads: 2)
    threads.joinHeartbeat()
    let (work, control) = (ComponentExecutor(threads.next()), ComponentExecutor(threads.next()))
    do {
      try await run(component, on: work, control: control, lifetime: lifetime)
    } catch {
      try? await threads.shutdownGracefully()
      throw error
    }
    // The tasks that were cancelled need their loops to end.
    await Task.detached { try? await Task.sleep(for: .milliseconds(20)) }.value
    try? await threads.shutdownGracefully()
  }

  private func run<Hosted: Component>(
    _ component: Hosted, on work: ComponentExecutor, control: ComponentExecutor, lifetime: Lifetime<Hosted>
  ) async throws {
    let leadership = options.election.map { _ in Leadership() }
    let clients = try ComponentClients(options, on: work.loop)
    let driver = ComponentDriver(
      component, clients: clients, executor: work, leadership: leadership, logger: logger)
    let body = lifetime(driver, clients)
    let controlClients = try ComponentClients(election: options, on: control.loop)
    let election = options.election.map {
      ComponentDriver(
        Candidacy($0), clients: controlClients, executor: control, leadership: nil, logger: logger)
    }
    let endpoints = StatusEndpoints(
      reviewer: controlClients,
      unreadyReasons: { await work.run { driver.component.unreadyReasons } },
      metrics: { await metricsPage(driver, leadership) })
    let server = try await serve(endpoints, on: control.loop)

    await work.run {
      driver.start()
      driver.prepareTokens(of: options.serviceAccounts)
    }
    var stopUnelected: (@Sendable () async -> Void)?
    if let unelected = options.unelected { stopUnelected = await Self.start(unelected, beside: driver) }
    if let election, let leadership {
      await control.run {
        election.afterInputs = { state in
          let term = Leadership.Term(number: state.term, fence: state.fence)
          guard leadership.update(term: term, until: state.leadsUntil, at: control.uptime) else { return }
          work.loop.execute { driver.poll() }
        }
        election.start()
      }
    }
    var failure: (any Error)?
    do { try await body() } catch { failure = error is CancellationError ? nil : error }

    await stopUnelected?()
    await work.run { await driver.stop(waitingUpTo: Self.drainTime) }
    if let election { await control.run { await Self.resign(election) } }
    await work.run { await driver.close(waitingUpTo: Self.drainTime) }
    controlClients.close()
    await server?.drain(deadline: .now() + .milliseconds(100))
    if let failure { throw failure }
  }

  /// Returns what stops it.
  private static func start(_ component: some Component, beside driver: ComponentDriver<some Component>) async
    -> @Sendable () async -> Void
  {
    let sibling = driver.sibling(component)
    await driver.executor.run { sibling.start() }
    return { await sibling.executor.run { await sibling.detach() } }
  }

  private static func resign(_ election: ComponentDriver<Candidacy>) async {
    // A standby has nothing to release, and need not wait for a server to say so.
    let stopTimeout = election.component.term > 0 ? releaseTime : drainTime
    election.modify { $0.resign() }
    await election.executor.wait(upTo: stopTimeout) { election.component.hasResigned }
    await election.stop(waitingUpTo: .zero)
    await election.close(waitingUpTo: .zero)
  }

  private func serve(_ endpoints: StatusEndpoints, on loop: any EventLoop) async throws -> WebServer? {
    guard let serving = options.serving else { return nil }
    var limits = WebServer.Limits()
    limits.maxConnections = 256
    do {
      let server = try await WebServer.start(
        host: serving.address, port: serving.port, group: loop, tls: serving.tls, limits: limits,
        handler: endpoints.respond)
      logger.info("serving health and metrics on \(serving.address) port \(server.port)")
      return server
    } catch {
      throw KubeConfigError(
        "cannot listen on \(serving.address) port \(serving.port): \(error); "
          + "choose another --secure-port, or 0 for none")
    }
  }

  private func metricsPage(
    _ driver: ComponentDriver<some Component>, _ leadership: Leadership?
  ) async -> [UInt8] {
    var text = await driver.executor.run {
      var text = MetricText()
      driver.component.writeMetrics(into: &text, at: driver.executor.time)
      text.family("tern_events_dropped_total", .counter, "Events that could not be queued or written.")
      text.sample("tern_events_dropped_total", "", Double(driver.droppedEventCount))
      return text
    }
    if let leadership, let lease = options.election?.lease {
      let name = "leader_election_master_status"
      text.family(name, .gauge, "1 if this process holds the Lease, and 0 if it stands by.")
      let leads = leadership.term(at: driver.executor.uptime) != nil
      text.sample(name, "name=\"\(MetricText.escaped(lease.name))\"", leads ? 1 : 0)
    }
    ClientMetrics.process.write(into: &text)
    KubernetesVersion.write(into: &text)
    ProcessMetrics.write(into: &text)
    return text.bytes
  }
}
