import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import PolicyControllers

/// An autoscaler of a Widget with four ready pods, each of which requests 100m of CPU.
private struct Bench {
  static let cpu =
    "{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}"
  static let queue =
    "{type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: 10}}}"

  var controller = AutoscalerController(settings: PolicyControllerSet.Settings())
  var cache: Cache
  var autoscaler: HorizontalPodAutoscaler
  var replicas = 4
  /// The items that each metrics API returns, by the first word of its group.
  var items: [String: String] = [:]
  var metricRequests: [APIRequest] = []
  var events: [String] = []

  init(metrics: String = cpu, _ spec: String = "") throws {
    cache = Cache(for: controller)
    autoscaler = HorizontalPodAutoscaler(
      try yaml(
        """
        {metadata: {name: web, namespace: default, uid: u}, spec: {maxReplicas: 20, metrics: [\(metrics)],
         scaleTargetRef: {apiVersion: example.com/v1, kind: Widget, name: web}, \(spec)}}
        """))
    for number in 0..<4 { try putPod(number) }
  }

  mutating func putPod(_ number: Int, phase: String = "Running", readySince: String = "00:00:00") throws {
    let pod = """
      metadata: {name: web-\(number), namespace: default, labels: {app: web}}
      spec: {containers: [{name: main, resources: {requests: {cpu: 100m}}}]}
      status: {phase: \(phase), startTime: '2030-01-01T\(readySince)Z',
        conditions: [{type: Ready, status: 'True', lastTransitionTime: '2030-01-01T\(readySince)Z'}]}
      """
    cache.put(Pod(try yaml(pod)))
  }

  /// Sets the CPU of the first pods, in thousandths.
  mutating func use(_ amounts: [Int]) {
    items["metrics"] = amounts.enumerated().map { number, amount in
      """
      {metadata: {name: web-\(number)}, timestamp: '2030-01-01T01:00:00Z', window: 30s,
       containers: [{name: main, usage: {cpu: \(amount)m}}]}
      """
    }.joined(separator: ",")
  }

  mutating func round(at seconds: Int = 0) throws {
    cache.put(autoscaler)
    let context = ReconcileContext(
      cache: cache, now: InMemoryCluster.epoch.adding(seconds: 3600), uptime: .seconds(seconds))
    var controller = controller
    let plans = try controller.run(autoscaler.key, in: context) { try respond(to: $0) }
    self.controller = controller
    events += plans.flatMap(\.events).map { "\($0.reason): \($0.message)" }
    if let body = plans.last?.requests.first?.body { autoscaler = HorizontalPodAutoscaler(body) }
    #expect(plans.last?.requeueAfter == .seconds(15))
  }

  /// The first round of a leader never scales down.
  mutating func roundAfterStabilization() throws {
    let start = replicas
    try round()
    if replicas == start { try round(at: 300) }
  }

  var reasons: [String] { autoscaler.status.conditions.map(\.reason) }

  private mutating func respond(to request: APIRequest) throws -> APIResponse {
    if "\(request)" == "discovery" { return .success(try discovery()) }
    if request.subresource == "scale" {
      replicas = request.body.map { Scale($0).spec.replicas } ?? replicas
      return .success(
        try yaml("{spec: {replicas: \(replicas)}, status: {replicas: \(replicas), selector: app=web}}"))
    }
    metricRequests.append(request)
    guard let items = items[String(request.resource.group.prefix { $0 != "." })] else {
      return .failure(.noSuchPath)
    }
    return .success(try yaml("{items: [\(items)]}"))
  }
}

@Suite("Autoscalers")
struct AutoscalerTests {
  @Test func `too many metrics are refused before any is read`() throws {
    var bench = try Bench(metrics: Array(repeating: Bench.cpu, count: 101).joined(separator: ", "))

    try bench.round()

    #expect(bench.reasons.contains("TooManyMetrics") && bench.metricRequests.isEmpty)
  }

  @Test("a custom resource with the lowest integer as its replicas is scaled to the minimum")
  func lowestReplicas() throws {
    var bench = try Bench()
    bench.replicas = .min

    try bench.round()

    #expect(bench.replicas == 1)
  }

  @Test(
    "CPU utilization decides the replicas, and missing pods dampen the change",
    arguments: [
      ([75, 75, 75, 75], 6), ([54, 54, 54, 54], 4), ([10, 10, 10, 10], 1), ([900, 900, 900, 900], 8),
      ([100, 100, 100], 6), ([60, 60], 4), ([10, 10, 10], 3), ([10, 10], 4), ([.max, .max, .max, .max], 8),
    ] as [([Int], Int)])
  func utilization(_ usage: [Int], _ replicas: Int) throws {
    var bench = try Bench()
    bench.use(usage)

    try bench.roundAfterStabilization()

    #expect(bench.replicas == replicas && bench.autoscaler.status.desiredReplicas == replicas)
  }

  @Test("a change is explained in the status and in an event")
  func status() throws {
    var bench = try Bench()
    bench.use([75, 75, 75, 75])

    try bench.round()

    let current = bench.autoscaler.status.currentMetrics.first?.resource?.current
    #expect(current?.averageUtilization == 75 && current?.averageValue?.canonical == "75m")
    #expect(bench.reasons == ["SucceededRescale", "ValidMetricFound", "DesiredWithinRange"])
    #expect(
      bench.events == [
        "SuccessfulRescale: New size: 6; reason: cpu resource utilization (percentage of request) above target"
      ])
  }

  @Test("scaling down waits for the stabilization window")
  func stabilization() throws {
    var bench = try Bench()
    bench.use([10, 10, 10, 10])

    for seconds in [0, 299] { try bench.round(at: seconds) }

    #expect(bench.replicas == 4 && bench.reasons.first == "ScaleDownStabilized")
  }

  @Test("the CPU of pending and starting pods does not scale up")
  func starting() throws {
    var bench = try Bench()
    try bench.putPod(2, phase: "Pending")
    try bench.putPod(3, readySince: "00:59:50")
    bench.use([90, 90, 900, 900])

    try bench.round()

    #expect(bench.replicas == 4)
  }

  @Test("an autoscaler can have its own tolerance")
  func tolerance() throws {
    var bench = try Bench(
      "behavior: {scaleUp: {tolerance: 10m, policies: [{type: Pods, value: 4, periodSeconds: 15}]}}")
    bench.use([52, 52, 52, 52])

    try bench.round()

    #expect(bench.replicas == 5)
  }

  @Test(
    "each kind of metric is read from its API",
    arguments: [
      (
        "{type: ContainerResource, containerResource: {name: cpu, container: main, target: {averageValue: 40m}}}",
        "metrics.k8s.io/v1beta1/namespaces/default/pods", 8
      ),
      (
        "{type: Pods, pods: {metric: {name: rps}, target: {averageValue: 10}}}",
        "custom.metrics.k8s.io/v1beta1/namespaces/default/pods/%2A/rps", 6
      ),
      (
        """
        {type: Object, object: {metric: {name: rps}, target: {type: Value, value: 40},
         describedObject: {apiVersion: example.com/v1, kind: Widget, name: w}}}
        """, "custom.metrics.k8s.io/v1beta1/namespaces/default/widgets.example.com/w/rps", 6
      ),
      (
        """
        {type: Object, object: {metric: {name: rps}, target: {type: AverageValue, averageValue: 12},
         describedObject: {apiVersion: v1, kind: Namespace, name: other}}}
        """, "custom.metrics.k8s.io/v1beta1/namespaces/default/metrics/rps", 5
      ),
      (Bench.queue, "external.metrics.k8s.io/v1beta1/namespaces/default/queue", 7),
      (
        "{type: External, external: {metric: {name: 'a|b c?'}, target: {value: 50}}}",
        "external.metrics.k8s.io/v1beta1/namespaces/default/a%7Cb%20c%3F", 6
      ),
    ])
  func sources(_ metric: String, _ path: String, _ replicas: Int) throws {
    var bench = try Bench(metrics: metric)
    bench.use([80, 80, 80, 80])
    bench.items["custom"] = "{describedObject: {name: web-0}, value: '60'}"
    bench.items["external"] = "{value: '30'}, {value: 35000m}"

    try bench.round()

    let paths = bench.metricRequests.map {
      RequestText.path($0.resource, namespace: $0.namespace, name: $0.name, subresource: $0.subresource)
    }
    #expect(paths == ["/apis/" + path] && bench.replicas == replicas)
  }

  @Test("with one metric unavailable it scales up but not down", arguments: [(70, 7), (10, 4)])
  func partialFailure(_ length: Int, _ replicas: Int) throws {
    var bench = try Bench(metrics: "\(Bench.cpu), \(Bench.queue)")
    bench.items["external"] = "{value: '\(length)'}"

    try bench.roundAfterStabilization()

    #expect(bench.replicas == replicas && bench.events[0].hasPrefix("FailedGetResourceMetric"))
  }

  private func cluster(replicas: Int, autoscalers: [String] = ["web"]) throws -> InMemoryCluster {
    let cluster = try InMemoryCluster(controllers: PolicyControllerSet.all())
    cluster.intercept = { $0.resource.group == "metrics.k8s.io" ? .noSuchPath : nil }
    try cluster.addWorkload("Deployment", replicas: replicas)
    try cluster.apply(
      "{apiVersion: v1, kind: Pod, metadata: {name: a, labels: {app: web}}, spec: {containers: [{name: a, image: a}]}}"
    )
    for name in autoscalers {
      try cluster.apply(
        """
        {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: \(name)},
         spec: {minReplicas: 2, maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
        """)
    }
    try cluster.advance(by: .seconds(20))
    return cluster
  }

  @Test(
    "without a metrics API the bounds hold, the status says why, and nothing more is written",
    arguments: [(1, 2), (9, 5)])
  func noMetrics(_ before: Int, _ after: Int) throws {
    let cluster = try cluster(replicas: before)

    #expect(cluster.get(Deployment.self, "web")?.spec.replicas == after)
    #expect(
      cluster.get(HorizontalPodAutoscaler.self, "web")?.status.conditions.last?.message == """
        the HPA was unable to compute the replica count: failed to get cpu utilization: unable to get metrics for \
        resource cpu: unable to fetch metrics from resource metrics API: the server could not find the requested \
        resource (get pods.metrics.k8s.io)
        """)
    #expect(
      cluster.events.map(\.reason) == [
        "SuccessfulRescale", "FailedGetResourceMetric", "FailedComputeMetricsReplicas",
      ])
    #expect(try cluster.isAtRest())
  }

  @Test("a target at zero, a missing target and a contested one are not scaled")
  func unusableTargets() throws {
    func reasons(_ cluster: InMemoryCluster) -> [String]? {
      cluster.get(HorizontalPodAutoscaler.self, "web")?.status.conditions.map(\.reason)
    }
    #expect(reasons(try cluster(replicas: 3, autoscalers: ["web", "rival"]))?.last == "AmbiguousSelector")
    let cluster = try cluster(replicas: 0)
    #expect(reasons(cluster) == ["SucceededGetScale", "ScalingDisabled"])

    try cluster.delete(Deployment.self, "web")
    try cluster.advance(by: .seconds(15))

    #expect(reasons(cluster)?.first == "FailedGetScale")
  }
}
