/// The API servers that `tern up` runs above the members. Those on other machines are run by `tern apiserver`, whose
/// options say all that they need.
package struct KubernetesConfiguration: Hashable, Sendable {
  /// Where clients connect: a balancer stands there.
  package var address: Address
  /// Where the replicas listen, one each.
  package var replicas: [Address]

  package init(address: Address, replicas: [Address]) {
    self.address = address
    self.replicas = replicas
  }
}
