package import KubeClient
internal import KubeObject
internal import KubeSchema
package import KubeTypes
internal import MachineState

extension KubeClient {
  /// Simulated Nodes are no machines.
  package func machineNodes() async throws -> [Node] {
    let list = try await raw("GET", RequestText.path(.nodes, namespace: "")).json()
    return list.array(at: "items").filter { !$0.isSimulatedNode }.map { Node($0) }
  }

  /// Nil removes an annotation.
  package func annotate(node name: String, _ values: [String: String?]) async throws {
    var patch: JSONValue = [:]
    for (key, value) in values {
      patch.set("metadata", "annotations", key, to: value.map(JSONValue.string) ?? .null)
    }
    _ = try await raw(
      "PATCH", RequestText.path(.nodes, namespace: "", name: name), body: patch.encoded(),
      contentType: PatchType.merge.rawValue)
  }
}
