internal import Host
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
package import MachineState
internal import Timing

extension Machine {
  /// Only warns of a failure: a webhook that is down must not keep a master from being replaced.
  ///
  /// With `address`, it leaves a Node that has another, since a new machine may have joined under the name.
  /// An arbiter has only a node's rights, so it can only report the Node at its own address as not ready.
  package func deleteNode(
    _ name: String, ifAt address: IPAddress? = nil, through masters: [ClusterSettings.Master]
  ) async {
    let advice = "warning: run `kubectl delete node \(name)` on a master"
    guard !isArbiter || address != nil else {
      // `tern reset` reports its own Node later, once the service has stopped.
      if name != configuration.name { StandardError.print(advice) }
      return
    }
    let path = RequestText.path(.nodes, namespace: "", name: name)
    // A later attempt must not delete the Node of a successor.
    var firstUID: String?
    do {
      try await retry(upTo: .seconds(20)) {
        do {
          try await withAPI(on: masters) { client in
            let node = Node(try await client.raw("GET", path).json())
            guard
              address == nil || node.status.addresses.contains(where: { IPAddress($0.address) == address })
            else { return }
            guard !isArbiter else {
              try await client.reportLeaving(node: name)
              return StandardError.print(advice)
            }
            let uid = firstUID ?? node.metadata.uid
            firstUID = uid
            _ = try await client.raw(
              "DELETE", path, body: DeleteOptions(uid: uid).json.encoded())
          }
        } catch let status as APIStatus where status.isNotFound || status.isConflict {}
      }
    } catch {
      StandardError.print(
        "warning: the Node \(name) may be left, so run `kubectl delete node \(name)`: \(error)")
    }
  }
}

extension KubeClient {
  /// A node may not delete its own Node, so it reports itself not ready: its endpoints and addresses then move at
  /// once, and the name is free for another join.
  package func reportLeaving(node name: String) async throws {
    let now = JSONValue.string(Timestamp.now().text)
    let condition: JSONValue = [
      "type": "Ready", "status": "False", "reason": "MachineReset",
      "message": "the machine has left the cluster", "lastHeartbeatTime": now, "lastTransitionTime": now,
    ]
    let patch: JSONValue = ["status": ["conditions": [condition]]]
    _ = try await raw(
      "PATCH", RequestText.path(.nodes, namespace: "", name: name, subresource: "status"),
      body: patch.encoded(), contentType: "application/strategic-merge-patch+json")
  }
}
