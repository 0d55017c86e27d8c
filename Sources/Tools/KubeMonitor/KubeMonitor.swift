internal import ComponentHost
internal import ControllerRuntime
package import KubeClient
internal import KubeObject
package import NIOCore
internal import Synchronization

/// Keeps a `KubeView` current by listing, watching and probing. It only reads.
///
/// It connects to the servers of the kubeconfig and to the given targets, and never to an address from an object.
package final class KubeMonitor: Sendable {
  private static let probePeriod = Duration.milliseconds(500)
  private static let probeTimeout = Duration.seconds(2)
  private static let upkeepPeriod = Duration.seconds(3)

  private let client: KubeClient
  private let probes: [KubeClient]
  private let loop: any EventLoop
  /// Objects are decoded and reduced before the lock is taken, so that a long list does not block the views.
  private let model: Mutex<KubeModel>

  /// Without `apiServers`, the servers of the kubeconfig are probed. Lists are decoded on one loop of `group`.
  package init(
    config: KubeConfig, apiServers: [APIServerTarget] = [], group: any EventLoopGroup
  ) throws(KubeConfigError) {
    let targets = apiServers.isEmpty ? config.servers.map { APIServerTarget(address: $0) } : apiServers
    let loop = group.next()
    var probes: [KubeClient] = []
    for target in targets {
      var single = config
      single.servers = [target.address]
      probes.append(try Self.makeClient(single, on: group.next()))
    }
    self.client = try Self.makeClient(config, on: loop)
    self.probes = probes
    self.loop = loop
    self.model = Mutex(KubeModel(apiServers: targets))
  }

  /// Runs until the task is cancelled, and then closes the connections. Failures appear in the view.
  package func run() async {
    let watches = WatchedResource.allCases.map { resource in
      ObjectWatch(resource.subscription, client: client, on: loop) { self.receive($0, of: resource) }
    }
    await withDiscardingTaskGroup { tasks in
      for index in probes.indices {
        tasks.addTask { await Self.every(Self.probePeriod) { await self.probe(server: index) } }
      }
      tasks.addTask {
        await Self.every(Self.upkeepPeriod) {
          self.model.withLock { $0.expire(at: Self.now) }
          for resource in WatchedResource.allCases { await self.refreshProblem(of: resource) }
        }
      }
    }
    for watch in watches { watch.stop() }
    for connection in probes + [client] { connection.close() }
    // The cancelled watches need their loop to end, and the caller may shut it down next.
    await Task.detached { try? await Task.sleep(for: .milliseconds(20)) }.value
  }

  package func view(_ query: NodeQuery = NodeQuery()) -> KubeView {
    model.withLock { $0.view(query, at: Self.now) }
  }

  /// Replaces the instances that are shown beside those that have a Lease.
  package func setKnownInstances(_ instances: [KnownInstance]) {
    model.withLock { $0.leases.knownInstances = instances }
  }

  private static var now: Int64 { Timestamp.now().milliseconds }

  private static func makeClient(
    _ config: KubeConfig, on loop: any EventLoop
  ) throws(KubeConfigError) -> KubeClient {
    var options = KubeClient.Options()
    options.pingAfter = .seconds(2)
    options.monitorsServers = true
    var client = try KubeClient(config, group: loop, options: options)
    client.userAgent = "tern-dashboard"
    return client
  }

  private static func every(_ period: Duration, _ body: () async -> Void) async {
    while !Task.isCancelled {
      await body()
      try? await Task.sleep(for: period)
    }
  }

  private func receive(_ updates: [WatchUpdate], of resource: WatchedResource) {
    let observations = updates.flatMap { Observation.all(in: $0, of: resource) }
    let now = Self.now
    model.withLock { model in
      for observation in observations { model.apply(observation, at: now) }
    }
  }

  private func probe(server index: Int) async {
    let failure = await Self.failure(getting: "/readyz", from: probes[index])
    guard !Task.isCancelled else { return }
    model.withLock { $0.connectivity.probed(server: index, failure: failure, at: Self.now) }
  }

  /// A watch reports only the first of its failures in a row. The cause may have changed since, as when a
  /// server that was down is back and refuses the credentials.
  private func refreshProblem(of resource: WatchedResource) async {
    guard model.withLock({ $0.connectivity.problem(of: resource) != nil }) else { return }
    let subscription = resource.subscription
    let path = RequestText.path(subscription.resource, namespace: subscription.namespace)
    let failure = await Self.failure(getting: path, query: ListOptions(limit: 1).query, from: client)
    guard let failure, !Task.isCancelled else { return }
    model.withLock { model in
      guard model.connectivity.problem(of: resource) != nil else { return }
      model.connectivity.failed(resource, failure, at: Self.now)
    }
  }

  private static func failure(
    getting path: String, query: [(name: String, value: String)] = [], from client: KubeClient
  ) async -> APIStatus? {
    // A failure is to be shown at once, and the request is repeated anyway.
    var client = client
    client.timeout = probeTimeout
    client.waitsToRetry = false
    do throws(APIStatus) {
      let status = try await client.raw("GET", path, query: query).status
      guard status != 200 else { return nil }
      return APIStatus(code: status, reason: "", message: "\(path) responded with the status code \(status)")
    } catch {
      return error
    }
  }
}
