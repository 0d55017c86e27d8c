package import KubeObject

/// What the metrics API needs of a kubelet's `/stats/summary`.
package struct NodeSummary: Sendable, Equatable {
  struct Usage: Sendable, Equatable {
    var time: Timestamp
    var nanocores: Int64
    var workingSetBytes: Int64

    /// Returns nil unless the statistics have CPU and memory. A new container has no CPU rate yet.
    init?(_ stats: JSONValue) {
      guard let time = Timestamp(rfc3339: stats.string(at: "cpu", "time")),
        let nanocores = stats.optionalInt64(at: "cpu", "usageNanoCores"), nanocores >= 0,
        let bytes = stats.optionalInt64(at: "memory", "workingSetBytes"), bytes >= 0
      else { return nil }
      self.time = time
      self.nanocores = nanocores
      workingSetBytes = bytes
    }

    /// In the units of metrics-server.
    var json: JSONValue {
      let cpu = Quantity("\(nanocores)n")?.canonical ?? "0"
      return ["cpu": .string(cpu), "memory": .string(Quantity(workingSetBytes, format: .binarySI).canonical)]
    }
  }

  package static let path = "/stats/summary?only_cpu_and_memory=true"
  /// A node with 1,000 pods sends about 2 MiB.
  package static let maxBytes = 8 << 20

  private var node: Usage?
  /// By the UID of a pod and the name of a container.
  private var containers: [String: [String: Usage]] = [:]

  /// Returns nil unless the bytes are a JSON object.
  package init?(parsing bytes: [UInt8]) {
    guard
      let summary = try? JSONValue.parse(bytes, limits: JSONLimits(maxBytes: Self.maxBytes, maxDepth: 16)),
      summary.object != nil
    else { return nil }
    node = Usage(summary.value(at: "node"))
    for pod in summary.array(at: "pods") {
      let uid = pod.string(at: "podRef", "uid")
      for container in pod.array(at: "containers") {
        containers[uid, default: [:]][container.string(at: "name")] = Usage(container)
      }
    }
  }

  /// Returns the NodeMetrics of the node that sent this summary.
  package func metrics(ofNode object: JSONValue, now: Timestamp) -> JSONValue? {
    guard let node else { return nil }
    var metrics = Self.metrics("NodeMetrics", of: object, at: node.time, now: now)
    metrics["usage"] = node.json
    return metrics
  }

  /// Returns the PodMetrics of a pod on that node. It has none while one of its running containers has no usage,
  /// because a partial sum would mislead an autoscaler.
  package func metrics(ofPod pod: JSONValue, now: Timestamp) -> JSONValue? {
    // A kubelet reports a static pod under its own UID, not under that of the mirror pod.
    let uid = pod.optionalString(at: "metadata", "annotations", "kubernetes.io/config.mirror") ?? pod.uid
    let statuses =
      pod.array(at: "status", "initContainerStatuses") + pod.array(at: "status", "containerStatuses")
    let running = statuses.filter { $0.hasValue(at: "state", "running") }.map { $0.string(at: "name") }
    let usages = running.compactMap { containers[uid]?[$0] }
    guard usages.count == running.count, let time = usages.map(\.time).min() else { return nil }
    var metrics = Self.metrics("PodMetrics", of: pod, at: time, now: now)
    metrics["containers"] = .array(zip(running, usages).map { ["name": .string($0), "usage": $1.json] })
    return metrics
  }

  private static func metrics(_ kind: String, of object: JSONValue, at time: Timestamp, now: Timestamp)
    -> JSONValue
  {
    var metadata: JSONValue = ["name": .string(object.name)]
    metadata["namespace"] = object.optionalValue(at: "metadata", "namespace")
    metadata["creationTimestamp"] = .string(now.text)
    metadata["labels"] = object.optionalValue(at: "metadata", "labels")
    // A summary does not say over what time a rate was taken. Kubelets sample every 10 seconds.
    return [
      "kind": .string(kind), "metadata": metadata, "timestamp": .string(time.text), "window": "10s",
    ]
  }
}
