import ComponentHost
import Host
import KubeClient
import KubeObject
import LocalNodes
import NIOCore
import NIOPosix
import ScrapeTargets

/// Where the schedulers and controller managers of `tern up` serve their metrics to pods.
struct WorkloadMetrics: Sendable {
  /// One for each instance of a role. They are on the bridge, which has them even with one API server.
  private let addresses: [IPAddress]
  private let targets: [ScrapeTarget]

  /// Without a plan there are no real nodes, and so no pod that could scrape.
  init(_ plan: AddressPlan?) {
    addresses = plan.map { [$0.primary.gateway, $0.primary.apiServer(0)] } ?? []
    // If a program has the port on all addresses, such as another cluster's scheduler, ours could not start.
    targets = ScrapeTarget.allCases.filter {
      plan != nil && !ListeningPorts.isInUse(host: "127.0.0.2", port: $0.port)
    }
  }

  /// The port is zero for an instance that serves no metrics.
  func listener(of role: ComponentRole, instance: Int) -> (address: IPAddress?, port: Int) {
    targets.first { $0.rawValue == role.lease }.map { (addresses[instance], Int($0.port)) } ?? (nil, 0)
  }

  func publish(kubeconfig: String) async throws {
    guard !targets.isEmpty else { return }
    var client = try KubeClient(
      KubeConfig.load(path: kubeconfig), group: MultiThreadedEventLoopGroup.singleton)
    defer { client.close() }
    (client.timeout, client.waitsToRetry) = (.seconds(5), false)
    for target in targets { try await target.publish(addresses, as: "local", with: client) }
  }
}
