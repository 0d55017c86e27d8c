import APICredentials
import KubeObject
import LocalNodes
import RoleArguments

extension ClusterRoles {
  /// What sets the roles of `tern up` apart from those of machines. Without a plan the nodes are simulated.
  static func local(_ credentials: ClusterCredentials, plan: AddressPlan?) -> ClusterRoles {
    var roles = ClusterRoles(credentials: credentials.directory)
    roles.podNetworks = plan?.list(\.pods) ?? WorkloadLayout.podRange
    roles.clusterDNS = plan?.primary.clusterDNS.text
    roles.loadBalancerPool = plan?.list(\.loadBalancers)
    roles.hasRealNodes = plan != nil
    roles.hasCAKey = credentials.canSign
    roles.nodesJoin = false
    roles.hasInstanceLeases = false
    roles.reservesServiceNetworks = false
    // The connections of a killed node never close, and `tern down` does not wait for 30 s.
    roles.shutdownTimeout = plan == nil ? nil : .seconds(2)
    // At upstream's rate, the pods of a second dead node would wait up to 10 s longer than `eviction-delay`.
    roles.nodeEvictionRate = 1
    return roles
  }
}
