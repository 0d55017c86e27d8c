import HTTP
import Host
import Images
import KubeObject
import NIOCore
import NIOPosix
import Timing

/// Requests from this machine to the cluster IP of a Service with two pods. It needs real nodes.
struct ServiceTraffic: Sendable {
  private static let replicas = 2

  private let address: String

  /// Creates the Service, and returns when it has responded from both pods, and 20 times in a row.
  init(in namespace: ProbeNamespace) async throws {
    try await namespace.create(Self.deployment, in: "/apis/apps/v1/namespaces/\(namespace.name)/deployments")
    try await namespace.create(Self.service, in: namespace.path("services"))
    address = try await namespace.request("GET", namespace.path("services/web")).string(
      at: "spec", "clusterIP")
    try await retry("reach the Service \(namespace.name)/web at \(address)") { [self] in
      var pods: Set<[UInt8]> = []
      for _ in 0..<20 { pods.insert(try await Self.fetch(address, port: 80)) }
      guard pods.count == Self.replicas else { throw CommandFailure("only one of its pods responds") }
    }
  }

  func start() -> Probe {
    let probe = Probe(clients: 1)
    probe.keepTrying(client: 0, pause: .milliseconds(20)) { _ = try await Self.fetch(address, port: 80) }
    return probe
  }

  /// Returns the name of the pod. Each request has a new connection, for which the proxy's rules choose the pod.
  static func fetch(_ host: String, port: Int) async throws -> [UInt8] {
    var options = WebClient.Options()
    // An attempt to connect outlives its request, so those to a silent node would gather.
    options.connectTimeout = TimeAmount(TrafficMeter.requestTimeout)
    let client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: options)
    defer { client.close() }
    return try await withTimeout(TrafficMeter.requestTimeout, throwing: WebError.timeout) {
      let response = try await client.send(
        WebClientRequest(host: host, port: port, secure: false, path: "/"))
      guard response.status == 200 else { throw CommandFailure("status \(response.status)") }
      return try await response.body.collect(upTo: 1024)
    }
  }

  static let service: JSONValue = [
    "metadata": ["name": "web"],
    "spec": ["selector": ["probe": "service"], "ports": [["port": 80, "targetPort": 8080]]],
  ]

  private static let container: JSONValue = [
    "name": "web", "image": .string(BuiltInImages.demo), "imagePullPolicy": "Never",
  ]

  static let deployment: JSONValue = [
    "metadata": ["name": "web"],
    "spec": [
      "replicas": .number(JSONNumber(replicas)), "selector": ["matchLabels": ["probe": "service"]],
      "template": [
        "metadata": ["labels": ["probe": "service"]],
        "spec": ["terminationGracePeriodSeconds": 1, "containers": [container]],
      ],
    ],
  ]
}
