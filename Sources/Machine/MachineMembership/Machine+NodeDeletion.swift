internal import Host
internal import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
package import MachineState
internal import Timing

extension Machine {
  /// Only warns of a failure: a webhook that is down must not keep a master from being replaced.
  ///
  /// With `address`, it leaves a Node that has another, since a new machine may have joined under the name.
  package func deleteNode(
    _ name: String, ifAt address: IPAddress? = nil, through masters: [ClusterSettings.Master]
  ) async {
    // An arbiter has only a node's rights. `tern reset` reports its own Node.
    guard !isArbiter else {
      if name != configuration.name {
        StandardError.print("warning: run `kubectl delete node \(name)` on a master")
      }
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
