import StoreConfiguration

extension FlagValues {
  /// The member that is to run.
  mutating func member() throws(EtcdFlagError) -> MemberConfiguration {
    let name = text(.name) ?? InitialCluster.defaultName
    guard name.utf8.count <= 255 else { throw error(.name, "is longer than 255 bytes.") }
    let client = try urls(.listenClientURLs, or: Self.localhost(2379))
    let peer = try urls(.listenPeerURLs, or: Self.localhost(2380))
    // Without the gateway, etcd serves no keys at its HTTP URLs, so they may be more exposed than the others.
    let http = try urls(.listenClientHTTPURLs)
    let httpServesKeys = boolean(.enableGRPCGateway) ?? true
    var member = MemberConfiguration(
      name: name, listenClientURLs: Self.bound(client + (httpServesKeys ? http : [])),
      listenPeerURLs: Self.bound(peer))
    member.listenMetricsURLs = Self.bound(try urls(.listenMetricsURLs) + (httpServesKeys ? [] : http))
    member.advertisedPeerURLs = try urls(.initialAdvertisePeerURLs, or: Self.reachable(peer))
    member.advertisedClientURLs = try urls(.advertiseClientURLs, or: Self.reachable(client))
    if text(.advertiseClientURLs) == nil, client.contains(where: \.address.isWildcard) {
      warnings.append(
        "\(origin(of: .advertiseClientURLs)) is missing, so clients are told \(member.clientURL)")
    }
    member.initialClusterState =
      try choice(.initialClusterState, ["new": .new, "existing": .existing]) ?? .new
    member.dataDirectory = text(.dataDir) ?? name + ".etcd"
    return member
  }

  private func urls(_ flag: Flag, or fallback: [MemberURL] = []) throws(EtcdFlagError) -> [MemberURL] {
    let isPeer = flag == .listenPeerURLs || flag == .initialAdvertisePeerURLs
    var urls: [MemberURL] = []
    for item in list(flag) {
      let mayUseAnyPort = flag != .initialAdvertisePeerURLs
      let other = mayUseAnyPort ? Self.anyPort(item) : nil
      guard let url = MemberURL(item) ?? other ?? (isPeer ? nil : MemberURL(socket: item)) else {
        throw error(
          flag, "'\(item)' is not valid. Write http://HOST:PORT or https://HOST:PORT, with no path.")
      }
      urls.append(url)
    }
    guard urls.count <= 16 else { throw error(flag, "has more than 16 URLs.") }
    return urls.isEmpty ? fallback : urls
  }

  /// Test frameworks listen on port 0 where nobody will connect.
  private static func anyPort(_ text: String) -> MemberURL? {
    guard text.hasSuffix(":0"), var url = MemberURL(text.dropLast() + "1") else { return nil }
    url.address.port = 0
    return url
  }

  private static func localhost(_ port: Int) -> [MemberURL] {
    [MemberURL(Address(host: "localhost", port: port))]
  }

  /// Go listens on the IPv4 address of localhost, whichever the resolver returns first.
  private static func bound(_ urls: [MemberURL]) -> [MemberURL] {
    var distinct: [MemberURL] = []
    for var url in urls {
      if url.address.host == "localhost" { url.address.host = "127.0.0.1" }
      if !distinct.contains(url) { distinct.append(url) }
    }
    return distinct
  }

  private static func reachable(_ urls: [MemberURL]) -> [MemberURL] {
    urls.map { url in
      var url = url
      if url.address.isWildcard { url.address.host = "localhost" }
      if url.address.port == 0, !url.address.isSocket { url.address.port = 2380 }
      return url
    }
  }
}
