import Images
import KubeClient
import KubeObject
import StoreConfiguration

/// A client that creates a pod and waits until it is bound to a node.
enum PodScheduling {
  /// It schedules one pod before the fault and one after it, since real nodes start each of them.
  static func start(in namespace: ProbeNamespace, victim: Address?) async throws -> Probe {
    let client = try await namespace.connector.clients(1, on: victim, others: 0)[0]
    let probe = Probe(clients: 1)
    let pods = namespace.path("pods")
    probe.keepTrying(client: 0, while: { !$0.isWorking || $0.isInGap }) {
      let name = try await client.raw("POST", pods, body: pod.encoded()).json().name
      while try await client.raw("GET", "\(pods)/\(name)").json().string(at: "spec", "nodeName").isEmpty {
        try await Task.sleep(for: .milliseconds(10))
      }
    }
    probe.onStop {
      client.close()
      // If this fails, deleting the namespace removes the pods.
      _ = try? await namespace.request("DELETE", pods + "?labelSelector=probe%3Dscheduling")
    }
    return probe
  }

  private static let pod: JSONValue = [
    "metadata": ["generateName": "scheduling-", "labels": ["probe": "scheduling"]],
    "spec": [
      "terminationGracePeriodSeconds": 0, "automountServiceAccountToken": false,
      "containers": [["name": "pause", "image": .string(BuiltInImages.pause), "imagePullPolicy": "Never"]],
    ],
  ]
}
