internal import InMemoryCluster
internal import KubeTypes

/// No two nodes have the same pod CIDR.
struct PodCIDRCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    guard let (old, node) = write.change.views(Node.self), let old, let node,
      old.spec.podCIDR != node.spec.podCIDR
    else { return }
    let holders = audit.cluster.list(Node.self).filter { $0.spec.podCIDR == node.spec.podCIDR }
    guard holders.count > 1 else { return }
    audit.world.violate(.podCIDRs, "\(node.spec.podCIDR) belongs to \(holders.map(\.name))", about: "node-")
  }
}
