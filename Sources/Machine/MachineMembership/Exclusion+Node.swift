internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Logging
package import MachineState
internal import Timing

extension Exclusion {
  /// Call it when the roles have stopped. Until then the kubelet of an excluded master still has a valid certificate,
  /// and registers its Node again if the cluster has deleted it.
  package static func deleteOwnNode(of machine: Machine) async {
    let (name, address) = (machine.configuration.name, machine.configuration.address)
    guard let masters = read(machine.layout)?.masters, !masters.contains(where: { $0.name == name }) else {
      return
    }
    let path = RequestText.path(.nodes, namespace: "", name: name)
    do {
      try await retry(upTo: .seconds(20)) {
        do {
          try await machine.withAPI(on: masters) { client in
            // Another machine may have joined under this name.
            let node = Node(try await client.raw("GET", path).json())
            guard node.status.addresses.contains(where: { IPAddress($0.address) == address }) else { return }
            _ = try await client.raw("DELETE", path)
          }
        } catch let status as APIStatus where status.isNotFound {}
      }
    } catch {
      machine.logger.warning("the Node may be left, so run `kubectl delete node \(name)`: \(error)")
    }
  }
}
