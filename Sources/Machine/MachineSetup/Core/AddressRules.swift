internal import CloudController
internal import KubeClient
internal import KubeObject
internal import MachineState

/// What the addresses of a cluster must keep apart, whichever command sets them.
extension ClusterSettings {
  /// Returns why the load balancer pool cannot be used with the other addresses, or nil.
  var poolProblem: String? {
    let pool: AddressPool
    do { pool = try AddressPool(loadBalancerPool ?? "") } catch { return "--load-balancer-pool: \(error)" }
    let api = servedAddresses + [externalEndpoint.flatMap { IPAddress($0.host) }].compactMap(\.self)
    let owners =
      api.map { ($0, "the API's address") } + masters.map { ($0.address, "the address of \($0.name)") }
    return owners.first { pool.contains($0.0) }.map { address, owner in
      "the load balancer pool \(loadBalancerPool ?? "") contains \(address.text), \(owner). Keep them apart, "
        + "or a Service would get that address."
    }
  }

  /// Whether the API, a master or a LoadBalancer may have the address.
  func uses(_ address: IPAddress) -> Bool {
    if let pool = try? AddressPool(loadBalancerPool ?? ""), pool.contains(address) { return true }
    return masters.contains { $0.address == address } || apiHosts.contains { IPAddress($0) == address }
  }

  /// Returns the range of pods or Services that has the address, as a noun phrase.
  func range(containing address: IPAddress) -> String? {
    podNetworks.first { $0.contains(address) }.map { "the pod network \($0.text)" }
      ?? serviceNetworks.first { $0.contains(address) }.map { "the Service network \($0.text)" }
  }
}
