extension ClusterConfiguration {
  /// What is allowed but probably not meant, for `member` to log when it starts.
  package func warnings(for member: MemberConfiguration) -> [String] {
    var warnings: [String] = []
    // A cluster that grows or shrinks passes through even numbers.
    if members.count.isMultiple(of: 2), founders.count == members.count, !isOnlyInitial {
      warnings.append(
        """
        the number of members, \(members.count), is even; that needs a larger quorum than \
        \(members.count - 1) and tolerates no more failures
        """)
    }
    let exposed = [(member.listenClientURLs, tls.client), (member.listenPeerURLs, tls.peer)].flatMap {
      urls, tls in
      urls.filter { !$0.address.isLoopback && (!$0.usesTLS || tls?.isOptional == true) }
    }
    if !exposed.isEmpty {
      warnings.append(
        """
        listening without TLS on \(exposed.map(\.address.description).joined(separator: ", ")); whoever is on \
        that network can read and change all data. Run `tern certs create`, and see docs/etcd/tls-and-users.md
        """)
    }
    return warnings
  }
}
