internal import InMemoryCluster
internal import KubeTypes

/// No two nodes have the same pod CIDR.
///
/// Relaxed: the allocation has no object of its own that a precondition could guard, so two leaders can give one
/// range to two nodes, as upstream's can. This is excused if a deposed leader made one of the two assignments.
struct PodCIDRCheck: WriteCheck {
  /// The UIDs of nodes that got their range from a deposed leader.
  private var assignedByDeposed: Set<String> = []

  mutating func check(_ write: Write, in audit: Audit) {
    guard let (old, node) = write.change.views(Node.self), let old, let node,
      old.spec.podCIDR != node.spec.podCIDR
    else { return }
    if write.isDeposed {
      assignedByDeposed.insert(node.uid)
      return
    }
    let holders = audit.cluster.list(Node.self).filter { other in
      other.spec.podCIDR == node.spec.podCIDR
        && !(assignedByDeposed.contains(other.uid) && audit.history.wasWrittenByDeposedLeader(other.uid))
    }
    guard holders.count > 1 else { return }
    audit.world.violate(.podCIDRs, "\(node.spec.podCIDR) belongs to \(holders.map(\.name))", about: "node-")
  }
}
