internal import EtcdClient
internal import FailureDetection
internal import KubeStorage
internal import Logging
internal import Metrics

/// Pings the store's members, and leaves one that falls silent.
struct MemberMonitor: ServerExtension {
  private let endpoints: [String]
  private let monitor: PeerMonitor

  init(_ context: ServerContext) {
    let stores = context.options.stores
    endpoints = stores.map(\.description)
    monitor = PeerMonitor(stores.map { .init(host: $0.host, port: $0.port) }, settings: .init(isUrgent: true))
    monitor.addObserver { [store = context.store, logger = context.logger, endpoints] change in
      switch change {
      case .failed(let index):
        store.abandonMember(index)
        logger.notice("a member is silent; using the others", metadata: ["endpoint": "\(endpoints[index])"])
      case .recovered(let index):
        logger.info("a member responds again", metadata: ["endpoint": "\(endpoints[index])"])
      }
    }
  }

  /// False while most members are silent. The store then has no quorum, or this server is cut off from it.
  var hasMajority: Bool { monitor.suspectedCount * 2 <= endpoints.count }

  func writeMetrics(into text: inout MetricText) {
    let name = "tern_store_failure_timeout_seconds"
    text.family(name, .gauge, "Silence after which the API server leaves a member that responds to pings.")
    for (index, endpoint) in endpoints.enumerated() {
      guard let timeout = monitor.timeout(of: index) else { continue }
      text.sample(name, "endpoint=\"\(MetricText.escaped(endpoint))\"", timeout / .seconds(1))
    }
  }
}
