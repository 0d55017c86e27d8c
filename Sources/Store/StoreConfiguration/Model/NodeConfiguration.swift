/// The nodes that `tern up` runs, together with the schedulers and controller managers that they need.
package struct NodeConfiguration: Hashable, Sendable {
  package enum Runtime: String, Hashable, Sendable, CaseIterable {
    /// Pods go through their life cycle, but no container runs.
    case simulated
    /// Each node is a set of namespaces with its own containerd.
    case containerd
    /// `containerd` where this machine and user can run it, and otherwise `simulated`.
    case auto
  }

  /// The values of `tern node --network-mode`.
  package enum NetworkMode: String, Hashable, Sendable, CaseIterable {
    case auto, vxlan, external
  }

  package enum IPFamily: String, Hashable, Sendable, CaseIterable {
    case ipv4, ipv6
    /// IPv4 comes first.
    case dual
  }

  /// The address ranges of real nodes, each an IPv4 CIDR. `tern up` chooses those that are nil.
  package struct Ranges: Hashable, Sendable {
    package var nodes: String?
    package var pods: String?
    package var services: String?
    package var loadBalancers: String?

    package init() {}
  }

  package static let counts = 0...5000
  /// Their addresses have to fit into a /24.
  package static let maxRealNodes = 100

  package var count: Int
  package var runtime = Runtime.simulated
  /// For how long a node may be silent before it is marked as not ready. A whole number of seconds.
  package var leaseDuration: Duration
  /// For how long pods stay on a node that is not ready, unless they say otherwise. A whole number of seconds.
  package var evictionDelay = Duration.seconds(10)
  package var ranges = Ranges()
  /// Of real nodes, their pods and Services.
  package var ipFamily = IPFamily.ipv4
  package var networkMode = NetworkMode.auto
  /// Whether real nodes and their pods reach the outside through this machine's address.
  package var masquerades = true
  /// The values of `tern node --registry-mirror` and `--http-registry` for real nodes. `tern up` parses them.
  package var registryMirrors: [String] = []
  package var httpRegistries: [String] = []

  package init(count: Int) {
    self.count = count
    leaseDuration = Self.defaultLeaseDuration(count: count)
  }

  /// A Lease is renewed four times in its duration. This keeps a cluster at 100 renewals a second until the
  /// duration reaches that of upstream's kubelet.
  package static func defaultLeaseDuration(count: Int) -> Duration {
    .seconds(min(max(count / 25, 4), 40))
  }
}
