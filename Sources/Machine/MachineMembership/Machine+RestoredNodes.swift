internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeSchema
package import MachineState
internal import Timing

extension Machine {
  /// Applies `RestoredNode.patch`. Call it as soon as the API is up: Nodes that the owner has encrypted, or moved with
  /// `--etcd-prefix`, still have their promises, which can lead to a taint 20 s later.
  ///
  /// Only warns of a failure: a webhook that is down must not keep the cluster from coming back.
  package func updateRestoredNodes() async {
    do {
      try await retry(upTo: .seconds(20)) {
        try await withAPI(on: [asMaster]) { client in
          let list = try await client.raw("GET", RequestText.path(.nodes, namespace: "")).json()
          for node in list.array(at: "items") {
            guard let patch = RestoredNode.patch(for: node, master: configuration.name) else { continue }
            _ = try await client.raw(
              "PATCH", RequestText.path(.nodes, namespace: "", name: node.name), body: patch.encoded(),
              contentType: PatchType.merge.rawValue)
          }
        }
      }
    } catch {
      let removals = FencingKey.annotations.map { $0 + "-" }.joined(separator: " ")
      StandardError.print(
        """
        warning: cannot update the restored Nodes: \(error.explanation)
        If this master was drained, run `tern undrain`. If nodes fence themselves, and you encrypt Nodes or \
        have set --etcd-prefix, run this at once:
          kubectl annotate nodes --all \(removals)
        """)
    }
  }
}
