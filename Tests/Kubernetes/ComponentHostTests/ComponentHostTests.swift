import ControllerRuntime
import Dispatch
import HTTP
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import LeaseFencing
import Logging
import MetricTypes
import NIOCore
import NIOPosix
import TestSupport
import Testing

@testable import ComponentHost

/// Copies each ConfigMap of `default` to `copies`, and records an event about it.
private struct Copier: Reconciler {
  let name = "copier"

  func register(_ watches: inout Watches) { watches.reconcile(ConfigMap.self) }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard key.namespace == "default", let original = context.cache.get(ConfigMap.self, key),
      context.cache.get(ConfigMap.self, namespace: "copies", name: key.name) == nil
    else { return plan }
    plan.send(
      .create(ConfigMap(configMap(key.name, "copies"))),
      onSuccess: SuccessEvent(original, reason: "Copied", message: "Copied"))
    return plan
  }
}

@Suite(.timeLimit(.minutes(1))) struct ComponentHostTests {
  private let cluster = FakeCluster()

  private func start(_ identity: String, on servers: WebServer...) -> Task<Void, any Error> {
    let addresses = servers.map { ServerAddress(host: "127.0.0.1", port: $0.port, isSecure: false) }
    var options = ComponentHost.Options(
      name: "test", config: KubeConfig(server: addresses[0], more: Array(addresses.dropFirst())))
    var election = LeaderElection.Settings(
      lease: ObjectKey(namespace: "kube-system", name: "test"), identity: identity)
    // The Lease changes hands only by its release, however slow the machine is.
    (election.leaseDurationSeconds, election.renewDeadline) = (120, .seconds(100))
    options.election = election
    let host = ComponentHost(options, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    return Task { try await host.run(ControllerManager(reconcilers: [Copier()], seed: 1)) }
  }

  private func expectCopy(of name: String) async throws {
    cluster.put("configmaps", configMap(name))
    try await eventually { cluster.objects("configmaps")["copies/\(name)"] != nil }
  }

  private var holder: String? {
    cluster.objects("leases")["kube-system/test"]?.string(at: "spec", "holderIdentity")
  }

  @Test func `a component carries on when its server goes away, and when its watch has expired`() async throws
  {
    let (first, second) = (try await cluster.serve(), try await cluster.serve())
    let host = start("one", on: first, second)
    try await expectCopy(of: "a")
    try await eventually { cluster.objects("events").values.contains { $0["reason"] == "Copied" } }

    await first.drain(deadline: .now())
    try await expectCopy(of: "b")
    cluster.put("others", configMap("moves-the-revision"))
    cluster.compact()
    cluster.breakWatches()
    try await expectCopy(of: "c")

    host.cancel()
    try await host.value
    await second.drain(deadline: .now())
  }

  @Test func `a host that stops releases the Lease to a standby`() async throws {
    let server = try await cluster.serve()
    let leader = start("leader", on: server)
    try await expectCopy(of: "a")
    let standby = start("standby", on: server)

    leader.cancel()
    try await leader.value

    try await expectCopy(of: "b")
    #expect(holder == "standby")
    standby.cancel()
    try await standby.value
    await server.drain(deadline: .now())
  }

  @Test func `a leader's writes name its term, and those of its election do not`() async throws {
    let server = try await cluster.serve()
    let leader = start("leader", on: server)

    try await expectCopy(of: "a")

    let lease = try #require(cluster.objects("leases")["kube-system/test"])
    let fenced = cluster.fences
    #expect(fenced == ["POST /api/v1/namespaces/copies/configmaps": LeaseFence(of: lease).headerValue])
    leader.cancel()
    try await leader.value
    await server.drain(deadline: .now())
  }

  @Test func `a watch on a loop of its own does not hold up the component`() async throws {
    let server = try await cluster.serve()
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false))
    let host = ComponentHost(
      .init(name: "test", config: config), logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    let running = Task { try await host.run(ControllerManager(reconcilers: [Copier()], seed: 1)) }
    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    let client = try host.makeClient(on: loop)
    let (isBusy, release) = (Shared(false), DispatchSemaphore(value: 0))

    let watch = ObjectWatch(Subscription(ConfigMap.resource), client: client, on: loop) { _ in
      isBusy.withLock { $0 = true }
      release.wait()
      release.signal()
    }
    try await eventually { isBusy.withLock { $0 } }

    try await expectCopy(of: "a")
    release.signal()
    watch.stop()
    client.close()
    running.cancel()
    try await running.value
    await server.drain(deadline: .now())
  }

  @Test func `health is open, and metrics need a token except on loopback`() async throws {
    let address = ServerAddress(host: "127.0.0.1", port: 1, isSecure: false)
    let clients = try ComponentClients(
      .init(name: "test", config: KubeConfig(server: address)), on: clientGroup.next())
    let endpoints = StatusEndpoints(
      reviewer: clients, unreadyReasons: { ["pods are not synced"] }, metrics: { [] })
    func status(_ path: String, from remote: String) async -> Int? {
      let response = await endpoints.respond(to: WebRequest(method: "GET", path: path, remoteAddress: remote))
      return if case .full(let status, _, _) = response { status } else { nil }
    }

    #expect(await status("/healthz", from: "192.0.2.1:5") == 200)
    #expect(await status("/readyz", from: "192.0.2.1:5") == 500)
    #expect(await status("/metrics", from: "192.0.2.1:5") == 401)
    #expect(await status("/metrics", from: "[::1]:5") == 200)
    #expect(await status("/metrics/slis", from: "192.0.2.1:5") == 401)
    #expect(await status("/metrics/slis", from: "[::1]:5") == 200)
  }

  @Test func `a token is not reviewed while too many others are`() async throws {
    let address = ServerAddress(host: "127.0.0.1", port: 1, isSecure: false)
    let clients = try ComponentClients(
      .init(name: "test", config: KubeConfig(server: address)), on: clientGroup.next())
    let endpoints = StatusEndpoints(reviewer: clients, unreadyReasons: { [] }, metrics: { [] })
    let taken = (0..<ReviewSlots.maxReviews).compactMap { endpoints.slots.enter(token: "other-\($0)") }

    let response = await endpoints.respond(
      to: WebRequest(
        method: "GET", path: "/metrics", headers: ["authorization": "Bearer x"], remoteAddress: "192.0.2.1:5")
    )

    guard case .full(let status, _, _) = response else { throw CancellationError() }
    #expect(status == 429 && taken.last?.current == Int64(ReviewSlots.maxReviews))
  }

  @Test func `leadership expires without word from the election`() {
    let (leadership, term) = (Leadership(), Leadership.Term(number: 1))

    #expect(leadership.update(term: term, until: .seconds(2), at: .zero))
    #expect(!leadership.update(term: term, until: .seconds(3), at: .seconds(1)))

    #expect(leadership.term(at: .seconds(2)) == term)
    #expect(leadership.term(at: .seconds(3)) == nil)
  }
}
