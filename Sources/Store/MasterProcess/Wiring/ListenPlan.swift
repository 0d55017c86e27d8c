import Host
import StoreConfiguration

/// Where a member listens, given what the configured hosts resolve to on its machine.
///
/// Debian's /etc/hosts maps a machine's own name to 127.0.1.1. A member that listened there would be out of reach
/// of the peers, for which the same name means its real address. So the member listens on the name's other
/// addresses too or, if the port demands certificates, on all addresses. A port that anybody could use is never
/// opened on an address that the operator has not named.
struct ListenPlan {
  private enum Port: String {
    case client, peer, metrics
  }

  /// Where the other members are. Those whose names do not resolve are in neither place.
  private struct Peers {
    var areHere = false
    var areElsewhere = false
    var useIPv6 = false
  }

  /// The configured member, with the listen URLs to use. It advertises what it did before.
  private(set) var member: MemberConfiguration
  private(set) var notices: [String] = []
  private(set) var warnings: [String] = []
  private var hasOpenedPeerPort = false
  private let cluster: ClusterConfiguration
  private let resolve: (String) -> [HostAddress]

  /// Throws if the member could not listen, or its peers could never reach it. The names of other members are
  /// resolved only if something is amiss, so a slow resolver does not delay an ordinary start.
  init(
    _ configured: MemberConfiguration, in cluster: ClusterConfiguration,
    resolve: @escaping (String) -> [HostAddress]
  ) throws(CommandFailure) {
    (member, self.cluster, self.resolve) = (configured, cluster, resolve)
    try checkHosts(of: configured.listenPeerURLs, .peer)
    try checkHosts(of: configured.listenClientURLs, .client)
    try checkHosts(of: configured.listenMetricsURLs, .metrics)

    let advertised = (configured.peerURLs + configured.clientURLs).map(\.address)
    let names = Set(advertised.filter(isNameOfLoopback).map(\.host))
    guard !names.isEmpty else { return }
    let peers = locatePeers()
    if peers.areHere, !peers.areElsewhere { return }

    (member.advertisedPeerURLs, member.advertisedClientURLs) = (configured.peerURLs, configured.clientURLs)
    member.listenPeerURLs = try reachable(configured.listenPeerURLs, .peer, names, peers)
    hasOpenedPeerPort = member.listenPeerURLs != configured.listenPeerURLs
    member.listenClientURLs = try reachable(configured.listenClientURLs, .client, names, peers)
    member.listenMetricsURLs = try reachable(configured.listenMetricsURLs, .metrics, names, peers)
  }

  // MARK: Addresses that are not this machine's

  /// The failure is not one of the configuration, so a supervisor tries again: the network may be starting.
  private func checkHosts(of urls: [MemberURL], _ port: Port) throws(CommandFailure) {
    for address in urls.map(\.address) where !address.isSocket && !address.isWildcard {
      let start = "cannot listen on \(port) \(address): "
      guard let first = resolve(address.host).first else {
        throw CommandFailure(
          start
            + "the name \(address.host) does not resolve. Add it to DNS or /etc/hosts, or use an IP address")
      }
      guard first.place == .elsewhere else { continue }
      let local = others.filter { !$0.peer.isLoopback && !$0.peer.isWildcard && isHere($0.peer) }.map(\.name)
      let advice =
        local.isEmpty || cluster.isOnlyInitial
        ? "Compare it with `ip address`; its link may not be up yet"
        : "It has the address of \(local.joined(separator: " and ")), so check --name"
      throw CommandFailure(start + "\(first.ip) is not an address of this machine. \(advice)")
    }
  }

  private var others: [MemberConfiguration] { cluster.members.filter { $0.name != member.name } }

  private func isHere(_ address: Address) -> Bool {
    resolve(address.host).contains { $0.place != .elsewhere }
  }

  // MARK: Names of the loopback interface

  /// `localhost` and its variants are meant to stay on this machine.
  private func isNameOfLoopback(_ address: Address) -> Bool {
    !address.isLoopback && !address.isWildcard && !address.host.contains("localhost")
      && resolve(address.host).first?.place == .loopback
  }

  private func locatePeers() -> Peers {
    var peers = Peers()
    for first in others.compactMap({ resolve($0.peerURLs[0].address.host).first }) {
      if first.place == .elsewhere { peers.areElsewhere = true } else { peers.areHere = true }
      if first.place == .elsewhere, first.ip.contains(":") { peers.useIPv6 = true }
    }
    return peers
  }

  private mutating func reachable(
    _ urls: [MemberURL], _ port: Port, _ names: Set<String>, _ peers: Peers
  ) throws(CommandFailure) -> [MemberURL] {
    var result = urls
    for url in urls where names.contains(url.address.host) && result.contains(url) {
      let (host, number) = (url.address.host, url.address.port)
      let siblings = urls.filter { $0.address.port == number }
      // The operator has already listed a reachable address beside the name.
      guard siblings.allSatisfy({ $0.address.isLoopback || names.contains($0.address.host) }) else {
        continue
      }
      let addresses = resolve(host)
      let fact = "\(host) resolves to the loopback address \(addresses.first?.ip ?? "") on this machine"
      let remedy = "Give \(host) this machine's own address in /etc/hosts, or configure that address instead"
      if peers.areElsewhere, let own = addresses.first(where: { $0.place == .thisMachine }) {
        result.append(MemberURL(Address(host: own.ip, port: number), usesTLS: url.usesTLS))
        notices.append("\(fact), so the \(port) port also listens on \(own.ip)")
      } else if mayListenEverywhere(siblings, port) {
        result.removeAll { $0.address.port == number }
        let wildcard = Address(host: peers.useIPv6 ? "::" : "0.0.0.0", port: number)
        result.append(MemberURL(wildcard, usesTLS: url.usesTLS))
        notices.append("\(fact), so the \(port) port listens on all addresses")
      } else if port == .peer, peers.areElsewhere, !cluster.isOnlyInitial {
        throw CommandFailure(
          """
          \(fact), where the other members cannot reach it. \(remedy). With [tls], the member would listen on \
          all addresses
          """, status: .configuration)
      } else {
        warnings.append("\(fact), so no other machine reaches the \(port) port. \(remedy)")
      }
    }
    return result
  }

  /// Metrics hold no data. They follow the peer port, because a member that serves other machines is monitored.
  private func mayListenEverywhere(_ urls: [MemberURL], _ port: Port) -> Bool {
    guard Set(urls.map(\.usesTLS)).count == 1 else { return false }
    if port == .metrics { return hasOpenedPeerPort && !others.isEmpty }
    guard urls[0].usesTLS, let tls = port == .peer ? cluster.tls.peer : cluster.tls.client else {
      return false
    }
    return tls.requiresClientCertificate && !tls.isOptional
  }
}
