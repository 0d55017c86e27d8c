import KubeObject
import ResourceMetrics
import Synchronization
import Testing

private let now = Timestamp(seconds: 1_800_000_000)

private func summary() -> NodeSummary? {
  func stats(_ nanocores: Int) -> String {
    #""cpu": {"time": "2027-01-15T07:59:55Z", "usageNanoCores": \#(nanocores)}, "memory": {"workingSetBytes": 1048576}"#
  }
  let text = """
    {"node": {\(stats(1_500_000_000))}, "pods": [{"podRef": {"uid": "u"}, "containers": [
      {"name": "app", \(stats(2_000_000))}, {"name": "sidecar", \(stats(5))}, {"name": "negative", \(stats(-1))},
      {"name": "new", "memory": {"workingSetBytes": 1}}]}]}
    """
  return NodeSummary(parsing: Array(text.utf8))
}

@Suite struct NodeSummaryTests {
  private func pod(uid: String = "u", running: String, annotations: String = "") throws -> JSONValue {
    let text = """
      metadata: {name: p, namespace: dev, uid: \(uid), labels: {app: web}, annotations: {\(annotations)}}
      status:
        initContainerStatuses: [{name: done, state: {terminated: {}}}, {name: sidecar, state: {running: {}}}]
        containerStatuses: [{name: \(running), state: {running: {}}}]
      """
    return try YAML.parse(Array(text.utf8))
  }

  @Test func `a node's usage is in the units of metrics-server`() throws {
    let metrics = try #require(summary()?.metrics(ofNode: ["metadata": ["name": "n"]], now: now))

    #expect(metrics["usage"] == ["cpu": "1500m", "memory": "1Mi"])
    #expect(metrics["timestamp"] == "2027-01-15T07:59:55Z")
  }

  @Test func `a pod has its labels and its running containers, which a table adds up`() throws {
    let metrics = try #require(summary()?.metrics(ofPod: pod(running: "app"), now: now))

    #expect(metrics.array(at: "containers").map { $0.string(at: "usage", "cpu") } == ["5n", "2m"])
    #expect(metrics.at("metadata", "labels") == ["app": "web"])
    #expect(MetricsTable.cells(of: metrics) == ["p", "2000005n", "2Mi", "10s"])
  }

  @Test(arguments: ["new", "negative", "unknown"])
  func `a pod has no metrics while a running container has none`(container: String) throws {
    #expect(try summary()?.metrics(ofPod: pod(running: container), now: now) == nil)
  }

  @Test func `a pod does not get the usage of a namesake, but a mirror pod that of its static pod`() throws {
    let mirror = try pod(uid: "other", running: "app", annotations: "kubernetes.io/config.mirror: u")

    #expect(try summary()?.metrics(ofPod: pod(uid: "other", running: "app"), now: now) == nil)
    #expect(summary()?.metrics(ofPod: mirror, now: now) != nil)
  }

  @Test(arguments: ["", "[]", "{\"node\":"])
  func `other bytes are no summary`(text: String) { #expect(NodeSummary(parsing: Array(text.utf8)) == nil) }
}

@Suite struct SummaryCacheTests {
  private final class Kubelets: Sendable {
    let counts = Mutex((fetches: 0, running: 0, most: 0))

    func fetch(_ node: String) async -> NodeSummary? {
      counts.withLock { $0 = ($0.fetches + 1, $0.running + 1, max($0.most, $0.running + 1)) }
      for _ in 0..<20 { await Task.yield() }
      counts.withLock { $0.running -= 1 }
      return node == "0" ? nil : summary()
    }
  }

  private let kubelets = Kubelets()
  private let nodes = Set((0..<40).map(String.init))

  private func cache(lifetime: Duration, queueTime: Duration = .seconds(3600)) -> SummaryCache {
    var limits = SummaryCache.Limits()
    (limits.lifetime, limits.queueTime, limits.concurrency) = (lifetime, queueTime, 4)
    return SummaryCache(limits: limits) { [kubelets] in await kubelets.fetch($0) }
  }

  @Test func `requests share one fetch of each node, failed ones too, and few run at once`() async {
    let cache = cache(lifetime: .seconds(3600))

    async let first = cache.summaries(of: nodes)
    async let second = cache.summaries(of: nodes)
    let counts = await [first.count, second.count, cache.summaries(of: nodes).count]

    #expect(counts == [39, 39, 39])
    #expect(kubelets.counts.withLock { $0.fetches == 40 && $0.most <= 4 })
  }

  @Test func `an expired summary is fetched again`() async {
    let cache = cache(lifetime: .zero)
    for _ in 0..<2 { _ = await cache.summaries(of: ["1"]) }
    #expect(kubelets.counts.withLock { $0.fetches } == 2)
  }

  @Test func `a fetch that waited too long is given up`() async {
    #expect(await cache(lifetime: .zero, queueTime: .zero).summaries(of: nodes).isEmpty)
    #expect(kubelets.counts.withLock { $0.fetches } == 0)
  }
}
