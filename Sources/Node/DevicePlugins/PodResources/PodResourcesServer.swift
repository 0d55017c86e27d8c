internal import HTTP2
internal import Host
internal import KubeClient
package import Logging
package import MetricTypes
package import NIOCore
internal import SwiftProtobuf

/// The pod resources API (KEP-606), from which monitoring agents and CNI plugins learn who has which device.
package actor PodResourcesServer {
  /// The raw value ends the names of its metrics.
  private enum Method: String, CaseIterable {
    case list, get
    case allocatable = "get_allocatable"
  }

  private let directory: String
  private let read: @Sendable () async -> PodResources
  /// Upstream's limit, for all clients together.
  private var limit = TokenBucket(rate: 100, burst: 10)
  private var requests: [Method: Int] = [:]
  private var alphaRequests = 0
  private var failedGets = 0

  package init(rootDirectory: String, read: @escaping @Sendable () async -> PodResources) {
    directory = rootDirectory + "/pod-resources"
    self.read = read
  }

  /// Serves until the task is cancelled.
  package func run(on loop: any EventLoop, logger: Logger) async {
    let service = "/v1.PodResourcesLister/"
    let server = UnaryServer(methods: [
      service + "List": UnaryServer.method { (_: PluginEmpty) in try await self.begin(.list).list },
      service + "GetAllocatableResources": UnaryServer.method { (_: PluginEmpty) in
        try await self.begin(.allocatable).allocatable
      },
      service + "Get": UnaryServer.method { (request: ListedPodRequest) in try await self.get(request) },
      "/v1alpha1.PodResourcesLister/List": UnaryServer.method { (_: PluginEmpty) in
        try await self.begin(nil).alphaList
      },
    ])
    do {
      try Directories.create(directory)
      try await server.run(at: directory + "/kubelet.sock", on: loop)
    } catch {
      logger.error("cannot serve the pod resources API in \(directory): \(error)")
    }
  }

  /// Nil stands for the only method of v1alpha1.
  private func begin(_ method: Method?) async throws -> PodResources {
    guard limit.take(.now) else { throw GRPCStatus(.resourceExhausted, "rejected by rate limit") }
    if let method { requests[method, default: 0] += 1 } else { alphaRequests += 1 }
    return await read()
  }

  private func get(_ request: ListedPodRequest) async throws -> ListedPodResponse {
    guard let pod = try await begin(.get).pod(named: request.name, in: request.namespace) else {
      failedGets += 1
      throw DeviceFailure(
        "pod \(request.name.prefix(253)) in namespace \(request.namespace.prefix(63)) not found")
    }
    return .with { $0.pod = pod }
  }

  package func writeMetrics(into text: inout MetricText) {
    func write(_ suffix: String, _ help: String, _ count: Int) {
      let name = "kubelet_pod_resources_endpoint_" + suffix
      text.family(name, .counter, help)
      text.sample(name, "server_api_version=\"v1\"", Double(count))
    }
    write("requests_total", "Requests to the pod resources API.", requests.values.reduce(0, +))
    text.sample(
      "kubelet_pod_resources_endpoint_requests_total", "server_api_version=\"v1alpha1\"",
      Double(alphaRequests))
    for method in Method.allCases {
      write("requests_\(method.rawValue)", "Requests to this method.", requests[method] ?? 0)
      write(
        "errors_\(method.rawValue)", "Requests to this method that failed.", method == .get ? failedGets : 0)
    }
  }
}
