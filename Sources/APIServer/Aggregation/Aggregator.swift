package import Catalog
package import KubeAccess
package import KubeDiscovery
package import KubeObject
package import Logging
package import MetricTypes
package import NIOCore
internal import Synchronization
package import TLS

/// Knows the APIServices, and for each one with a Service its server and the result of its last check.
package final class Aggregator: Sendable {
  package struct Environment: Sendable {
    let reader: any ObjectReader
    let store: any APIServiceStore
    /// The headers that aggregated servers are told to trust.
    let requestHeader: RequestHeaderOptions
    let group: any EventLoopGroup
    let logger: Logger

    package init(
      reader: any ObjectReader, store: any APIServiceStore, requestHeader: RequestHeaderOptions,
      group: any EventLoopGroup, logger: Logger
    ) {
      self.reader = reader
      self.store = store
      self.requestHeader = requestHeader
      self.group = group
      self.logger = logger
    }
  }

  package enum Route: Sendable {
    case local
    case remote(AggregatedServer)
    case unavailable
    /// The APIServices have not synced.
    case unknown
  }

  private struct Remote {
    let server: AggregatedServer
    var availability: Availability?
    var documents = AggregatedAPIs.Remote()
    /// How often it became unavailable, by reason.
    var outages: [String: Int] = [:]
  }

  /// Invariant: `remotes` has the names of the `services` that have a target, and `apis` describes both.
  private struct State {
    var identity: TLSIdentity?
    var services: [String: APIService] = [:]
    var remotes: [String: Remote] = [:]
    /// The `services` that change discovery. Those of CRDs usually do not.
    var listed: [String: APIService] = [:]
    /// The names for which `registerLocalServices` may have something to write.
    var due: Set<String> = []
    var apis = AggregatedAPIs.empty
    var hasSynced = false
  }

  /// Marks a response that reports the failure of an aggregated server, and not of this one.
  package static let failureHeader = "tern-aggregated"
  private static let maxConcurrentWrites = 8

  let environment: Environment
  private let state: Mutex<State>
  /// True once it is known that there is no aggregated server, so that requests take no lock.
  private let isAllLocal = Atomic(false)
  private let newServers = AsyncStream<(name: String, server: AggregatedServer)>.makeStream()
  private let changes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

  package init(identity: TLSIdentity?, environment: Environment) {
    self.environment = environment
    state = Mutex(State(identity: identity))
  }

  // MARK: Requests

  /// A server that this API server can reach is used even if another API server reports it as unavailable.
  package func route(group: String, version: String) -> Route {
    guard !isAllLocal.load(ordering: .acquiring), !group.isEmpty else { return .local }
    let name = version + "." + group
    return state.withLock { state in
      guard state.hasSynced else { return APIPriority.isBuiltIn(group: group) ? .local : .unknown }
      guard let remote = state.remotes[name], let service = state.services[name],
        exactly(service.group, group)
      else { return .local }
      let isAvailable = remote.availability?.isAvailable == true || service.availability?.isAvailable == true
      return isAvailable ? .remote(remote.server) : .unavailable
    }
  }

  /// Nil until the APIServices have synced.
  package var apis: AggregatedAPIs? { state.withLock { $0.hasSynced ? $0.apis : nil } }

  // MARK: Changes

  /// Takes an APIService, or nil if it was deleted.
  package func apply(name: String, object: JSONValue?) {
    let service = object.map(APIService.init)
    change { state in
      let old = exchange(&state.services[name], with: service)
      state.due.insert(name)
      state.listed[name] = service.flatMap {
        $0.target != nil || $0.priority != .standard(group: $0.group, version: $0.version) ? $0 : nil
      }
      if old?.uid != service?.uid || old?.target != service?.target {
        state.remotes.removeValue(forKey: name)?.server.close()
        state.remotes[name] = service?.target.map { connect(name, $0, state.identity) }
      }
    }
    changes.continuation.yield()
  }

  package func markSynced() {
    change { $0.hasSynced = true }
    changes.continuation.yield()
  }

  /// Takes the names of the APIServices whose group versions have changed.
  package func catalogChanged(services names: [String]) {
    state.withLock { $0.due.formUnion(names) }
    changes.continuation.yield()
  }

  /// Uses a new front-proxy client certificate from the next request on.
  package func reload(identity: TLSIdentity?) {
    change { state in
      state.identity = identity
      for (name, old) in state.remotes {
        old.server.close()
        var new = connect(name, old.server.target, identity)
        (new.availability, new.documents, new.outages) = (old.availability, old.documents, old.outages)
        state.remotes[name] = new
      }
    }
  }

  private func connect(_ name: String, _ target: APIService.Target, _ identity: TLSIdentity?) -> Remote {
    if identity == nil {
      environment.logger.warning(
        "an aggregated server cannot verify who makes a request; set --proxy-client-cert-file",
        metadata: ["name": "\(name)"])
    }
    let server = AggregatedServer(target, identity: identity, environment: environment)
    newServers.continuation.yield((name, server))
    return Remote(server: server)
  }

  private func change(_ body: (inout State) -> Void) {
    state.withLock { state in
      body(&state)
      guard state.hasSynced else { return }
      isAllLocal.store(state.remotes.isEmpty, ordering: .releasing)
      let entries = state.listed.values.sorted { $0.name < $1.name }.map {
        AggregatedAPIs.Entry(
          group: $0.group, version: $0.version, priority: $0.priority,
          remote: state.remotes[$0.name]?.documents)
      }
      if entries != state.apis.entries { state.apis = AggregatedAPIs(entries) }
    }
  }

  // MARK: Aggregated servers

  /// Monitors the aggregated servers until the task is cancelled, and then ends their watches.
  package func monitorServers() async {
    await withDiscardingTaskGroup { group in
      for await (name, server) in newServers.stream {
        group.addTask {
          var monitor = APIServiceMonitor(self, server: server, name: name)
          await monitor.run()
        }
      }
    }
    for remote in state.withLock({ $0.remotes }).values { remote.server.close() }
  }

  func service(_ name: String, servedBy server: AggregatedServer) -> APIService? {
    state.withLock { $0.remotes[name]?.server === server ? $0.services[name] : nil }
  }

  func record(
    _ availability: Availability, _ documents: AggregatedAPIs.Remote, of name: String,
    servedBy server: AggregatedServer
  ) {
    change { state in
      guard var remote = state.remotes[name], remote.server === server else { return }
      if remote.availability?.isAvailable == true, !availability.isAvailable {
        remote.outages[availability.reason, default: 0] += 1
      }
      (remote.availability, remote.documents) = (availability, documents)
      state.remotes[name] = remote
    }
  }

  package func writeMetrics(into text: inout MetricText) {
    let remotes = state.withLock { $0.remotes }.sorted { $0.key < $1.key }.map {
      (label: "name=\"\(MetricText.escaped($0.key))\"", remote: $0.value)
    }
    let (gauge, counter) = ("aggregator_unavailable_apiservice", "aggregator_unavailable_apiservice_total")
    text.family(gauge, .gauge, "Whether this server's last check of an aggregated server failed.")
    for (label, remote) in remotes {
      text.sample(gauge, label, remote.availability?.isAvailable == true ? 0 : 1)
    }
    text.family(counter, .counter, "How often an aggregated server became unavailable.")
    for (label, remote) in remotes {
      for (reason, count) in remote.outages.sorted(by: { $0.key < $1.key }) {
        text.sample(counter, "\(label),reason=\"\(reason)\"", Double(count))
      }
    }
  }

  // MARK: Local APIServices

  /// Keeps an APIService for each local group version, until the task is cancelled.
  /// - Parameter catalog: Returns nil until the CRDs have synced.
  package func registerLocalServices(catalog: () -> ServedCatalog?, onComplete: () -> Void) async {
    var isFirst = true
    for await _ in changes.stream {
      // The catalog is read afterwards, so that it has the changes for which these are due.
      guard let due = state.withLock({ $0.hasSynced ? exchange(&$0.due, with: []) : nil }) else { continue }
      if let catalog = catalog() {
        let existing = state.withLock { state in
          isFirst ? state.services : due.reduce(into: [String: APIService]()) { $0[$1] = state.services[$1] }
        }
        let wanted = LocalAPIServices.wanted(for: catalog, among: isFirst ? nil : due)
        let actions = LocalAPIServices.plan(wanted: wanted, existing: existing, isFirst: isFirst)
        // A deletion is skipped while a CRD has the version, so each later change tries it again.
        state.withLock { for case .delete(let service) in actions { $0.due.insert(service.name) } }
        if await perform(actions) {
          isFirst = false
          onComplete()
          continue
        }
        state.withLock { $0.due.formUnion(due) }
        try? await Task.sleep(for: .seconds(1))
      }
      try? await Task.sleep(for: .milliseconds(20))
      guard !Task.isCancelled else { return }
      changes.continuation.yield()
    }
  }

  /// Returns whether all have succeeded.
  private func perform(_ actions: [LocalAPIServices.Action]) async -> Bool {
    await withTaskGroup(of: Bool.self) { [environment] group in
      var isDone = true
      for (index, action) in actions.enumerated() {
        if index >= Self.maxConcurrentWrites, await group.next() == false { isDone = false }
        group.addTask {
          do throws(APIStatus) {
            try await environment.store.perform(action)
            return true
          } catch {
            if error.reason == "NotFound" { return true }
            environment.logger.info(
              "failed to write a local APIService; retrying", metadata: ["error": "\(error.message)"])
            return false
          }
        }
      }
      for await result in group where !result { isDone = false }
      return isDone
    }
  }
}
