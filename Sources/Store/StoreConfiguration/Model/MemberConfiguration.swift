/// One member as `cluster.conf` or etcd's flags describe it.
///
/// Invariant: there is at least one peer URL. Client URLs are missing only for the other members of
/// `--initial-cluster`, which names none.
package struct MemberConfiguration: Hashable, Sendable {
  /// What a member does if its data directory is empty.
  package enum InitialClusterState: String, Hashable, Sendable, CaseIterable {
    /// It is one of the members that found the cluster.
    case new
    /// It joins a running cluster to which it has been added, and never bootstraps one.
    case existing
  }

  package var name: String
  /// Where it serves the etcd v3 API.
  package var listenClientURLs: [MemberURL]
  /// Where it listens for the other members.
  package var listenPeerURLs: [MemberURL]
  /// Where it serves only /health, /version and /metrics.
  package var listenMetricsURLs: [MemberURL] = []
  /// What it tells clients. If it is empty, that is `listenClientURLs`.
  package var advertisedClientURLs: [MemberURL] = []
  /// What the other members connect to. If it is empty, that is `listenPeerURLs`.
  package var advertisedPeerURLs: [MemberURL] = []
  package var initialClusterState = InitialClusterState.new
  /// The member with the highest number leads when it can; equal numbers leave it to chance. 0…100.
  package var priority = 0
  /// This member's own data directory; nil: its name's folder in the cluster's.
  package var dataDirectory: String?

  package init(name: String, listenClientURLs: [MemberURL], listenPeerURLs: [MemberURL]) {
    precondition(!listenPeerURLs.isEmpty)
    self.name = name
    self.listenClientURLs = listenClientURLs
    self.listenPeerURLs = listenPeerURLs
  }

  /// A member with one plain address of each kind.
  package init(
    name: String, client: Address, peer: Address, metrics: Address, advertisedClient: Address? = nil,
    advertisedPeer: Address? = nil, priority: Int = 0, dataDirectory: String? = nil
  ) {
    self.init(name: name, listenClientURLs: [MemberURL(client)], listenPeerURLs: [MemberURL(peer)])
    listenMetricsURLs = [MemberURL(metrics)]
    advertisedClientURLs = advertisedClient.map { [MemberURL($0)] } ?? []
    advertisedPeerURLs = advertisedPeer.map { [MemberURL($0)] } ?? []
    self.priority = priority
    self.dataDirectory = dataDirectory
  }

  /// Where clients reach it, as `member list` shows.
  package var clientURLs: [MemberURL] {
    advertisedClientURLs.isEmpty ? listenClientURLs : advertisedClientURLs
  }
  /// Where peers reach it, as `member list` shows.
  package var peerURLs: [MemberURL] { advertisedPeerURLs.isEmpty ? listenPeerURLs : advertisedPeerURLs }

  // The first of each list.
  package var client: Address { listenClientURLs.first?.address ?? Address(host: "", port: 0) }
  package var peer: Address { listenPeerURLs[0].address }
  /// The client port serves the same pages.
  package var metrics: Address { listenMetricsURLs.first?.address ?? client }
  package var advertisedClient: Address? { advertisedClientURLs.first?.address }
  package var advertisedPeer: Address? { advertisedPeerURLs.first?.address }
  package var clientURL: String { clientURLs.first?.description ?? "" }
  package var peerURL: String { peerURLs[0].description }
}
