package import ControllerRuntime
package import KubeObject
internal import NodeLiveness
internal import SelfFencing

/// The controllers that look after nodes.
package enum NodeControllerSet {
  /// A setting that kube-controller-manager has too has the name and default of its flag.
  package struct Settings: Sendable {
    /// How long a node may be silent, unless its Lease states a duration of its own.
    package var nodeMonitorGracePeriod: Duration = LivenessTimes.notReady
    /// How long a node may be silent before it has posted its first status.
    package var nodeStartupGracePeriod = Duration.seconds(60)
    /// Nodes a second that are tainted for eviction in one zone.
    package var nodeEvictionRate = 0.1
    /// The rate in a large zone that is partly disrupted. In a small one it is zero.
    package var secondaryNodeEvictionRate = 0.01
    package var largeClusterSizeThreshold = 50
    /// The share of unhealthy nodes, three at least, from which a zone is partly disrupted.
    package var unhealthyZoneThreshold = 0.55
    /// How long a node is lost before the pods that can run elsewhere are evicted.
    package var lostNodeEvictionDelay: Duration = LivenessTimes.earlyEviction
    /// The cluster has pods with the default tolerations of Tern 0.4.0, which are to count as upstream's.
    package var extendsFormerTolerations = false

    /// The ranges from which nodes get their pod CIDRs, one for each IP family. With none, they get no pod CIDRs.
    package var clusterCIDRs: [CIDR] = []
    /// Pod CIDRs that would overlap these are not given out.
    package var serviceCIDRs: [CIDR] = []
    package var nodeCIDRMaskSizeIPv4 = 24
    package var nodeCIDRMaskSizeIPv6 = 64

    package init() {}

    /// Says what is wrong with the settings, in terms of their flags, or is nil.
    package var problem: String? {
      if nodeMonitorGracePeriod <= .zero { return "--node-monitor-grace-period must be positive" }
      if nodeStartupGracePeriod <= .zero { return "--node-startup-grace-period must be positive" }
      if lostNodeEvictionDelay < .zero { return "--lost-node-eviction-delay must not be negative" }
      if Set(clusterCIDRs.map(\.address.family)).count < clusterCIDRs.count {
        return "--cluster-cidr takes at most one IPv4 range and one IPv6 range"
      }
      for range in clusterCIDRs where CIDRPool(range, maskSize: maskSize(for: range)) == nil {
        let largest = min(range.address.family.bits, range.prefix + CIDRPool.maximumIndexBits)
        return "the node CIDR mask size for --cluster-cidr \(range.text) must be between \(range.prefix) and "
          + "\(largest), not \(maskSize(for: range))"
      }
      return nil
    }

    /// Names a setting that another one overrides, or is nil.
    package var warning: String? {
      guard hasLongerGracePeriod else { return nil }
      return
        "--lost-node-eviction-delay has no effect, because --node-monitor-grace-period is above its default; "
        + "pods stay on a lost node for as long as they tolerate it"
    }

    var hasLongerGracePeriod: Bool { nodeMonitorGracePeriod > LivenessTimes.notReady }

    var defaultTolerations: DefaultTolerations { DefaultTolerations(extendsFormer: extendsFormerTolerations) }

    func maskSize(for range: CIDR) -> Int {
      range.address.isIPv6 ? nodeCIDRMaskSizeIPv6 : nodeCIDRMaskSizeIPv4
    }
  }

  /// The settings must have no `problem`.
  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    precondition(settings.problem == nil, "the settings of the node controllers were not validated")
    return [
      NodeLifecycleController(settings), TaintEvictionController(settings), NodeIPAMController(settings),
      NodeTTLController(), NodeFencingController(), LostNodeEvictionController(settings),
    ]
  }
}
