import ContainerStatistics
import KubeObject
import Kubelet
import Testing

@testable import KubeletServer

struct StatsTests {
  private var usage: ResourceUsage {
    let time = Timestamp(seconds: 60, nanoseconds: 5_000_000)
    var container = ResourceUsage.Container(name: "app")
    container.startTime = Timestamp(seconds: 10)
    container.cpu = .init(time: time, usageNanoseconds: 1_500_000_000, nanocores: 7)
    container.logs = .init(bytes: 10, inodes: 1)
    var pod = ResourceUsage.Pod(uid: "u1", namespace: "default", name: "web")
    pod.memory = .init(time: time, workingSetBytes: 4096, availableBytes: -1)
    pod.containers = [container]
    pod.volumes = ["cache": .init(bytes: 5, inodes: 2)]
    var usage = ResourceUsage(time: time)
    usage.cpu = .init(time: time, usageNanoseconds: 2_000_000_000)
    usage.memory = .init(time: time, workingSetBytes: 8192)
    usage.pods = [pod]
    return usage
  }

  @Test("given a measurement, when it is summarized, then it has upstream's fields and nothing unmeasured")
  func summary() throws {
    let expected = """
      node:
        nodeName: n1
        cpu: {time: &t "1970-01-01T00:01:00Z", usageCoreNanoSeconds: 2000000000}
        memory: {time: *t, workingSetBytes: 8192}
      pods:
      - podRef: {name: web, namespace: default, uid: u1}
        memory: {time: *t, availableBytes: 0, workingSetBytes: 4096}
        containers:
        - name: app
          startTime: "1970-01-01T00:00:10Z"
          cpu: {time: *t, usageNanoCores: 7, usageCoreNanoSeconds: 1500000000}
          logs: {time: *t, usedBytes: 10, inodesUsed: 1}
        volume: [{time: *t, name: cache, usedBytes: 5, inodesUsed: 2}]
        ephemeral-storage: {time: *t, usedBytes: 15, inodesUsed: 3}
      """
    #expect(StatsSummary(usage: usage, nodeName: "n1").json == (try YAML.parse(Array(expected.utf8))))
  }

  private func volume(pod: String, claim: String?) -> VolumeUsage {
    var volume = VolumeUsage(podUID: pod, namespace: "default", name: "data", time: Timestamp(seconds: 1))
    (volume.claim, volume.capacityBytes, volume.usedBytes) = (claim, 100, 40)
    return volume
  }

  @Test("given a claim and a network, when they are summarized, then the pod has them in upstream's fields")
  func claimAndNetwork() throws {
    let traffic = InterfaceCounters.Direction(bytes: 9, packets: 2, errors: 1, drops: 0)
    var summary = StatsSummary(usage: usage, nodeName: "n1")
    summary.volumes = ["u1": [volume(pod: "u1", claim: "db")]]
    summary.networks = ["u1": [.init(name: "eth0", received: traffic, sent: traffic)]]
    let counters = "name: eth0, rxBytes: 9, rxErrors: 1, txBytes: 9, txErrors: 1"
    let expected = """
      - {time: "1970-01-01T00:01:00Z", \(counters), interfaces: [{\(counters)}]}
      - time: "1970-01-01T00:00:01Z"
        name: data
        capacityBytes: 100
        usedBytes: 40
        pvcRef: {name: db, namespace: default}
      """
    let pod = try #require(summary.json.array(at: "pods").first)
    let found = JSONValue.array([pod["network"] ?? .null, pod.array(at: "volume").last ?? .null])
    #expect(found == (try YAML.parse(Array(expected.utf8))))
  }

  @Test("given a claim of two pods and a volume without one, then the claim alone has series, once")
  func volumeMetrics() {
    let volumes = [
      volume(pod: "u1", claim: "db"), volume(pod: "u2", claim: "db"), volume(pod: "u3", claim: nil),
    ]
    let samples = text(VolumeMetrics.page(of: volumes)).split(separator: "\n").filter { !$0.hasPrefix("#") }
    #expect(
      samples == [
        #"kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="db"} 100"#,
        #"kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="db"} 40"#,
      ])
  }

  @Test(
    "given a container with a limit of swap, then the summary has what is left, and the metrics the limit",
    arguments: [(30, 70), (130, 0)] as [(Int, Int64)])
  func swapLimit(used: Int, available: Int64) {
    var usage = self.usage
    var memory = ResourceUsage.Memory(time: usage.time, workingSetBytes: 1)
    (memory.swapBytes, memory.swapLimitBytes) = (used, 100)
    usage.pods[0].containers[0].memory = memory

    let pod = StatsSummary(usage: usage, nodeName: "n1").json.array(at: "pods").first
    let page = text(ResourceMetrics.page(of: usage))

    #expect(pod?.array(at: "containers").first?.at("swap", "swapAvailableBytes")?.int64 == available)
    #expect(
      page.contains(#"container_swap_limit_bytes{container="app",namespace="default",pod="web"} 100 60005"#))
  }

  @Test("given a measurement, when metrics-server scrapes it, then each sample has its time")
  func metrics() {
    let samples = text(ResourceMetrics.page(of: usage)).split(separator: "\n").filter { !$0.hasPrefix("#") }
    #expect(
      samples == [
        #"container_cpu_usage_seconds_total{container="app",namespace="default",pod="web"} 1.5 60005"#,
        "node_cpu_usage_seconds_total 2.0 60005", "node_memory_working_set_bytes 8192 60005",
        #"pod_memory_working_set_bytes{namespace="default",pod="web"} 4096 60005"#,
        #"container_start_time_seconds{container="app",namespace="default",pod="web"} 10.0"#,
        "resource_scrape_error 0",
      ])
  }
}
