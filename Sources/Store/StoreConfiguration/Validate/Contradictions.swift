extension ClusterConfiguration {
  /// What is wrong although every single value is readable.
  func reportContradictions(_ findings: inout Findings) {
    reportDuplicateNames(&findings)
    reportReservedNames(&findings)
    reportSlotCollisions(&findings)
    reportUnreachable(&findings)
    reportDuplicateAddresses(&findings)
    reportTiming(&findings)
    reportLimits(&findings)
  }

  private func reportDuplicateNames(_ findings: inout Findings) {
    var first: [String: Int] = [:]
    for (index, member) in members.enumerated() where !member.name.isEmpty {
      if let earlier = first[member.name] {
        findings.add(
          .duplicateName, "members[\(index)].name",
          "'\(member.name)' is already the name of members[\(earlier)]",
          "Give each member a unique name.")
      } else {
        first[member.name] = index
      }
    }
  }

  /// The processes that come with `[nodes]` have their directories beside those of the members.
  private func reportReservedNames(_ findings: inout Findings) {
    guard let nodes else { return }
    let prefixes =
      ["node", "nodes", "scheduler", "controllers"] + (nodes.runtime == .simulated ? [] : ["cloud"])
    for (index, member) in members.enumerated() {
      let parts = member.name.split(separator: "-")
      guard parts.count == 2, Int(parts[1]) != nil, prefixes.contains(String(parts[0]))
      else { continue }
      findings.add(
        .duplicateName, "members[\(index)].name",
        "'\(member.name)' is of the form that names the processes of the [nodes] section",
        "Choose another name for this member or, if it already has data, remove [nodes].")
    }
  }

  /// One in some millions of clusters has two members whose IDs can't be told apart by their slots.
  private func reportSlotCollisions(_ findings: inout Findings) {
    for (index, member) in members.enumerated() {
      let other = members[..<index].first {
        $0.name != member.name && (memberID(of: $0) ^ memberID(of: member)) & Self.slotMask == 0
      }
      guard let other else { continue }
      findings.add(
        .duplicateName, "members[\(index)].name",
        "the member ID derived from '\(member.name)' collides with that of '\(other.name)'",
        "Choose another name for this member, unless it already has data under this name.")
    }
  }

  /// 0.0.0.0 is where one can listen, not where others can connect to.
  private func reportUnreachable(_ findings: inout Findings) {
    for (index, member) in members.enumerated() {
      if Self.lacksAdvertised(member.listenPeerURLs, member.advertisedPeerURLs, tls.peer), members.count > 1 {
        findings.add(
          .missingKey, "members[\(index)].advertise-peer",
          "is required when peer listens on all addresses, so that other members know where to connect",
          "Add advertise-peer = \"HOST:\(member.peer.port)\" with this member's host name or address.")
      }
      if Self.lacksAdvertised(member.listenClientURLs, member.advertisedClientURLs, tls.client) {
        findings.add(
          .missingKey, "members[\(index)].advertise-client",
          "is required when client listens on all addresses, so that clients know where to connect",
          "Add advertise-client = \"HOST:\(member.client.port)\" with this member's host name or address.")
      }
    }
  }

  /// In the mode "optional", the reader fills in the listen addresses as the advertised ones, without TLS.
  private static func lacksAdvertised(
    _ listen: [MemberURL], _ advertised: [MemberURL], _ tls: TLSSettings?
  ) -> Bool {
    let isFilledIn = tls?.isOptional == true && listen.map(\.address) == advertised.map(\.address)
    return (advertised.isEmpty || isFilledIn) && listen.contains(where: \.address.isWildcard)
  }

  /// Two members may listen on the same wildcard address, on machines of their own; what they are reached at
  /// must differ all the same.
  private func reportDuplicateAddresses(_ findings: inout Findings) {
    var reached: [(key: String, address: Address)] = []
    for (index, member) in members.enumerated() {
      let lists = [
        ("client", member.listenClientURLs, member.clientURLs),
        ("peer", member.listenPeerURLs, member.peerURLs),
        ("metrics", member.listenMetricsURLs, member.listenMetricsURLs),
      ]
      let roles = lists.flatMap { name, listen, reached in
        listen.enumerated().map { position, url in
          (
            key: "members[\(index)].\(name)", listen: url.address,
            reached: (reached.dropFirst(position).first ?? url).address
          )
        }
      }.filter { $0.listen.port != 0 }
      for (position, role) in roles.enumerated() {
        let clash =
          roles[..<position].first { $0.listen.clashes(with: role.listen) }?.key
          ?? reached.first { $0.address == role.reached && !role.reached.isWildcard }?.key
        guard let clash else { continue }
        findings.add(
          .duplicateAddress, role.key, "\(role.reached) is already used by \(clash)",
          "Use a different port for each client, peer and metrics address on the same machine.")
      }
      reached += roles.map { ($0.key, $0.reached) }
    }
    guard let kubernetes else { return }
    let servers =
      [("kubernetes.address", kubernetes.address)]
      + kubernetes.replicas.enumerated().map { ("kubernetes.replicas[\($0)]", $1) }
    for (key, address) in servers {
      if let clash = reached.first(where: { $0.address.clashes(with: address) })?.key {
        findings.add(
          .duplicateAddress, key, "\(address) is already used by \(clash)",
          "Give each server its own address.")
      }
      reached.append((key, address))
    }
  }

  private func reportTiming(_ findings: inout Findings) {
    guard timing.electionTimeout < timing.heartbeatInterval * 5 else { return }
    findings.add(
      .electionTooShort, "election-timeout",
      "is shorter than five heartbeat intervals, so a few late heartbeats would trigger an election",
      "Raise election-timeout or lower heartbeat-interval; the defaults are \"100ms\" and \"20ms\".")
  }

  private func reportLimits(_ findings: inout Findings) {
    let least: [(key: String, value: Int, atLeast: Int)] = [
      ("log-segment-bytes", limits.logSegmentBytes, 2 * limits.maxRequestBytes),
      ("max-uncommitted-bytes", limits.maxUncommittedBytes, limits.maxRequestBytes),
      ("delta-bytes", limits.deltaBytes, 2 * limits.maxRequestBytes),
    ]
    for limit in least where limit.value < limit.atLeast {
      findings.add(
        .outOfRange, "limits.\(limit.key)",
        "\(limit.value) is too small for requests of max-request-bytes = \(limits.maxRequestBytes)",
        "Raise it to \(limit.atLeast) or more, or lower max-request-bytes.")
    }
  }
}

extension Address {
  /// Listens on every address of the machine.
  package var isWildcard: Bool { host == "0.0.0.0" || host == "::" }

  /// Whether only this machine can reach it.
  package var isLoopback: Bool {
    let parts = host.split(separator: ".")
    return isSocket || host == "localhost" || host == "::1"
      || (parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil })
  }

  /// Whether one machine can't listen on both.
  func clashes(with other: Address) -> Bool {
    port == other.port && (host == other.host || isWildcard || other.isWildcard)
  }
}
