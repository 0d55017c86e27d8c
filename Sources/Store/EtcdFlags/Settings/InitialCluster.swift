package import StoreConfiguration

/// The members as etcd's `--initial-*` flags describe them.
package enum InitialCluster {
  package static let defaultName = "default"
  package static let defaultToken = "etcd-cluster"

  /// The cluster that `tern etcd` forms with these flags, for restoring a snapshot. `name` is one of its members.
  package static func configuration(
    name: String, initialCluster: String?, advertisedPeerURLs: String?, token: String?
  ) throws(EtcdFlagError) -> ClusterConfiguration {
    var values = FlagValues()
    let given: [(Flag, String?)] = [
      (.name, name), (.initialCluster, initialCluster), (.initialAdvertisePeerURLs, advertisedPeerURLs),
      (.initialClusterToken, token),
    ]
    for case (let flag, let text?) in given {
      try values.set((flag.rawValue, flag.row.kind), to: text, origin: "--\(flag.rawValue)")
    }
    let settings = try EtcdSettings(values)
    if let error = settings.bootstrapError { throw error }
    return settings.configuration
  }

  /// Returns all members, sorted by name so that the order in the flag does not matter.
  static func members(_ values: FlagValues, own: MemberConfiguration) throws(EtcdFlagError)
    -> [MemberConfiguration]
  {
    for name in IgnoredFlags.discovery where values.text(named: name) != nil {
      throw EtcdFlagError(
        values.origin(ofName: name) ?? name,
        "discovery is not supported. List the members with --initial-cluster instead.")
    }
    var urls = try peerURLs(values)
    guard !urls.isEmpty else {
      if own.initialClusterState == .new { return [own] }
      throw values.error(
        .initialCluster, "is needed to join a cluster. `etcdctl member add` prints its value.")
    }
    guard let listed = urls.removeValue(forKey: own.name) else {
      throw values.error(
        .initialCluster, "has no member named '\(own.name)'. Add it, or correct \(values.origin(of: .name)).")
    }
    guard values.text(.initialAdvertisePeerURLs) == nil || mayBeSame(listed, own.peerURLs) else {
      throw values.error(
        .initialAdvertisePeerURLs,
        "differs from the URLs of '\(own.name)' in \(values.origin(of: .initialCluster)). Make them the same."
      )
    }
    var own = own
    // All members have to agree on them, and the others know only the list.
    own.advertisedPeerURLs = listed
    let others = urls.map { name, urls in
      var member = MemberConfiguration(name: name, listenClientURLs: [], listenPeerURLs: urls)
      member.initialClusterState = own.initialClusterState
      return member
    }
    return (others + [own]).sorted { $0.name < $1.name }
  }

  private static func peerURLs(_ values: FlagValues) throws(EtcdFlagError) -> [String: [MemberURL]] {
    var urls: [String: [MemberURL]] = [:]
    var seen: Set<Address> = []
    for item in values.list(.initialCluster) {
      guard let pair = FlagValues.pair(item), let url = MemberURL(pair.value) else {
        throw values.error(.initialCluster, "'\(item)' is not valid. Write NAME=http://HOST:PORT, or https.")
      }
      guard seen.insert(url.address).inserted else {
        throw values.error(.initialCluster, "has \(url.address) twice. Give each member its own address.")
      }
      urls[pair.key, default: []].append(url)
    }
    guard urls.count <= 64, urls.allSatisfy({ $0.key.utf8.count <= 255 && $0.value.count <= 16 }) else {
      throw values.error(
        .initialCluster, "has more than 64 members, or one with too long a name or too many URLs.")
    }
    return urls
  }

  /// A host name may stand for any address: nothing is resolved here.
  private static func mayBeSame(_ listed: [MemberURL], _ advertised: [MemberURL]) -> Bool {
    func isName(_ url: MemberURL) -> Bool {
      !url.address.host.contains(":") && url.address.host.contains(where: \.isLetter)
    }
    return listed.count == advertised.count
      && advertised.allSatisfy { one in
        listed.contains { other in
          one.usesTLS == other.usesTLS && one.address.port == other.address.port
            && (one.address.host == other.address.host || isName(one) || isName(other))
        }
      }
  }
}
