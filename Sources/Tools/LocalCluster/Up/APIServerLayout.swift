import KubeObject
import LocalNodes
import StoreConfiguration

/// Where the API servers of `tern up` listen, and where nodes and pods reach them.
struct APIServerLayout: Sendable {
  private(set) var listening: [Address]
  private(set) var advertised: [Address]

  /// Real nodes cannot reach this machine's loopback interface, so servers that are configured there move to the
  /// bridge. Each has its own address, and all have one port, as the Service `kubernetes` expects.
  init(_ api: KubernetesConfiguration, plan: AddressPlan?) {
    (listening, advertised) = (api.replicas, api.replicas)
    guard let plan else { return }
    let port = api.replicas.first(where: \.isLoopback)?.port
    for (index, replica) in api.replicas.enumerated().prefix(AddressPlan.maxAPIServers) {
      let host = plan.primary.apiServer(index).text
      if let port, replica.isLoopback {
        listening[index] = Address(host: host, port: port)
        advertised[index] = listening[index]
      } else if replica.isWildcard {
        advertised[index] = Address(host: host, port: replica.port)
      }
    }
  }
}
