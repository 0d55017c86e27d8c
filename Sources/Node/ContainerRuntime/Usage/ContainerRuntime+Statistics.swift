internal import CRI
package import ContainerStatistics
internal import KubeObject
package import KubeTypes
internal import Kubelet
package import PodEnvironment

/// What the kubelet's API reports beyond `usage`. It comes from the records and from the kernel, so it is also there
/// while the runtime is down.
extension ContainerRuntime {
  /// It measures the volumes.
  package nonisolated var podEnvironment: PodEnvironment { environment }

  package func snapshot() async throws -> NodeSnapshot {
    try await meter.snapshots.snapshot(meter.survey(records), sandboxImage: runtime.sandboxImage)
  }

  /// By pod UID, with the node's own under the empty string.
  package func networks() async -> [String: [InterfaceCounters]] {
    let survey = await meter.survey(records)
    return (try? await Files.work { survey.networks() }) ?? [:]
  }

  /// The pods of which something runs, whether or not the API server has them, with only their running containers.
  package func runningPods() -> [Pod] {
    records.sorted { $0.key < $1.key }.compactMap { uid, record in
      let running = record.containers.filter { $0.state == .running }.map(\.instance)
      guard !running.isEmpty || record.sandboxes.contains(where: { $0.state == .ready }) else { return nil }
      let containers: [JSONValue] = running.map { ["name": .string($0.name), "image": .string($0.image)] }
      let pod: JSONValue = [
        "metadata": [
          "name": .string(record.name), "namespace": .string(record.namespace), "uid": .string(uid),
        ],
        "spec": ["containers": .array(containers)],
      ]
      return Pod(pod)
    }
  }
}
