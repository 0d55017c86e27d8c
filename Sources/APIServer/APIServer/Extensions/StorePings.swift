internal import EtcdClient
internal import FailureDetection
internal import KubeStorage
internal import Logging
internal import MetricTypes

/// Pings the members of each store, and tells its `StoreHealth` of those that fall silent.
struct StorePings: ServerExtension {
  /// That of the main store is the first.
  private let monitors: [(endpoints: [Endpoint], monitor: PeerMonitor)]

  init(_ stores: [ConnectedStore], logger: Logger) {
    monitors = stores.map { ($0.endpoints, Self.monitor(of: $0, logger: logger)) }
  }

  private static func monitor(of store: ConnectedStore, logger: Logger) -> PeerMonitor {
    let endpoints = store.endpoints
    let monitor = PeerMonitor(
      endpoints.map { .init(host: $0.host, port: $0.port) }, settings: .init(isUrgent: true))
    monitor.observeVerdicts { [store = store.client] index, verdict in
      // The client decides itself when to cut, because it sees whether data still arrives.
      let isSilent = verdict != .use
      guard isSilent != store.health.missesPings(index) else { return }
      store.recordPings(of: index, areMissed: isSilent)
      logger.log(
        level: isSilent ? .notice : .info,
        isSilent ? "a member is silent; using the others" : "a member responds again",
        metadata: ["endpoint": "\(endpoints[index])"])
    }
    return monitor
  }

  /// False while most members of the main store are silent. It then has no quorum, or this server is cut off from it.
  var hasMajority: Bool { monitors[0].monitor.suspectedCount * 2 <= monitors[0].endpoints.count }

  func writeMetrics(into text: inout MetricText) {
    let name = "tern_store_failure_timeout_seconds"
    text.family(name, .gauge, "Silence after which the API server leaves a member that responds to pings.")
    for (endpoints, monitor) in monitors {
      for (index, endpoint) in endpoints.enumerated() {
        guard let timeout = monitor.timeout(of: index) else { continue }
        text.sample(name, "endpoint=\"\(MetricText.escaped(endpoint.description))\"", timeout / .seconds(1))
      }
    }
  }
}
