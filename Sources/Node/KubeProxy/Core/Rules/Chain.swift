internal import Bytes
internal import HostNetworking
internal import KubeObject
internal import NFTables

/// Which connections a chain serves. That decides whether they are masqueraded.
enum Traffic: String, Sendable {
  case clusterIP = "cluster"
  case external
  /// External traffic that stays on this node, and keeps its source address.
  case local
  /// Traffic of pods and the node to a frontend whose external traffic stays on this node.
  case inside

  /// The inside endpoints of a frontend share a map with its other endpoints, from this index on.
  var firstIndex: UInt32 { self == .inside ? 1_000_000 : 0 }
}

extension NetworkLayout {
  private var markRule: String { "meta mark set meta mark | \(masqueradeMark)" }

  /// The chains that do not depend on any Service. Only the first packet of a connection passes those of the type
  /// `nat`. They come just before those of iptables, or a pod's host port could take a Service's traffic.
  var fixedChains: [Chain] {
    let dispatch = "jump \(TableSchema.dispatchChain)"
    let masquerade =
      "meta mark & \(masqueradeMark) != 0 meta mark set meta mark ^ \(masqueradeMark) masquerade fully-random"
    let hairpins = TableSchema.all.map {
      "ct status dnat \($0.ip) saddr . \($0.ip) daddr @\($0.hairpins) masquerade fully-random"
    }
    // Any socket matches. So a program gets its port with the first packet, and also while no proxy runs.
    let programs = (matchesSockets ? TableSchema.all : []).map {
      "\($0.verdictKey(nodePorts: false)) @\($0.sharedPorts) socket transparent <= 1 accept"
    }
    return [
      Chain(name: TableSchema.refuseChain, rules: ["meta l4proto tcp reject with tcp reset", "reject"])
    ]
      + TableSchema.all.map { Chain(name: "node-ports-\($0.name)", rules: lookups($0, nodePorts: true)) }
      + [
        Chain(name: TableSchema.dispatchChain, rules: TableSchema.all.flatMap(dispatchRules)),
        Chain(name: "prerouting", hook: "nat hook prerouting priority -101", rules: programs + [dispatch]),
        Chain(name: "output", hook: "nat hook output priority -101", rules: [dispatch]),
        Chain(name: "postrouting", hook: "nat hook postrouting priority 100", rules: [masquerade] + hairpins),
        Chain(name: LoopbackGuard.name, hook: LoopbackGuard.hook, rules: LoopbackGuard.rules),
      ]
  }

  private func dispatchRules(_ schema: TableSchema) -> [String] {
    let ip = schema.ip
    // The kernel routes no packet with a loopback source to another machine or a pod.
    let isLocal = "\(ip) daddr != \(schema.family == .v4 ? "127.0.0.0/8" : "::1") fib daddr type local"
    let nodePortMatches = nodePortRanges.map { schema.ranges($0).map { "\(ip) daddr \($0) \(isLocal)" } }
    var rules = ["\(schema.verdictKey(nodePorts: false)) vmap @\(schema.sourceRanges)"]
    rules += lookups(schema, nodePorts: false)
    rules += (nodePortMatches ?? [isLocal]).map { "\($0) jump node-ports-\(schema.name)" }
    rules.append("\(ip) daddr @\(schema.clusterIPs) goto \(TableSchema.refuseChain)")
    // A client can be faster than the watch. A dropped packet leaves no conntrack entry, so its repetition works.
    rules += schema.ranges(serviceRanges).map { "\(ip) daddr \($0) fib daddr type != local drop" }
    return rules
  }

  private func lookups(_ schema: TableSchema, nodePorts: Bool) -> [String] {
    func lookup(inside: Bool) -> String {
      "\(schema.verdictKey(nodePorts: nodePorts)) vmap @\(schema.verdicts(nodePorts: nodePorts, inside: inside))"
    }
    let insiders =
      schema.ranges(podRanges).map { "\(schema.ip) saddr \($0)" }
      + ["meta nfproto \(schema.name) fib saddr type local"]
    return insiders.map { "\($0) \(lookup(inside: true))" } + [lookup(inside: false)]
  }

  private func masqueradeRules(_ traffic: Traffic, _ schema: TableSchema) -> [String] {
    switch traffic {
    case .external: return [markRule]
    case .local: return []
    // The node may have used the load balancer's address as the source, which no reply would find.
    case .inside: return ["fib saddr type local \(markRule)"]
    case .clusterIP:
      if masqueradesAll { return [markRule] }
      let pods = schema.ranges(podRanges)
      guard masqueradesOutsiders, !pods.isEmpty else { return [] }
      return [pods.map { "\(schema.ip) saddr != \($0) " }.joined() + markRule]
    }
  }

  /// The rules of the chain that all such frontends with `count` endpoints share.
  func pickRules(for frontend: Frontend, _ traffic: Traffic, count: Int) -> [String] {
    let schema = TableSchema(frontend.address.family)
    let key = schema.endpointKey(frontend.transport, nodePorts: frontend.isNodePort)
    let map = schema.endpoints(frontend.transport, nodePorts: frontend.isNodePort)
    // A packet that meets a commit can get the old count and the new map. It then takes the first endpoint.
    let picks = (count > 1 ? [count, 1] : [1]).map { modulus in
      let index = "numgen random mod \(modulus) offset \(traffic.firstIndex)"
      return "meta nfproto \(schema.name) dnat \(schema.ip) to \(key) . \(index) map @\(map)"
    }
    return masqueradeRules(traffic, schema) + picks + ["drop"]
  }

  /// The rules of a frontend with session affinity.
  func affinityRules(
    for frontend: Frontend, _ traffic: Traffic, endpoints: [Destination], affinity: Route.Affinity
  ) -> [String] {
    let schema = TableSchema(frontend.address.family)
    func translate(_ endpoint: Destination) -> String {
      "meta l4proto \(frontend.transport.name) dnat \(schema.ip) to \(endpoint)"
    }
    var (known, new, unbound): ([String], [String], [String]) = ([], [], [])
    for (index, endpoint) in endpoints.enumerated() {
      let key = schema.affinityKey(tag: affinity.tag(of: endpoint))
      let bind = "update @\(schema.affinity) { \(key) timeout \(affinity.timeoutSeconds)s }"
      known.append("\(key) @\(schema.affinity) \(bind) \(translate(endpoint))")
      let pick = "numgen random mod \(endpoints.count - index) 0"
      new.append("\(pick) \(bind) \(translate(endpoint))")
      unbound.append("\(pick) \(translate(endpoint))")
    }
    // No client can be bound while the set is full, and the clients of any one Service can fill it.
    return masqueradeRules(traffic, schema) + known + new + unbound
  }
}

extension Route.Affinity {
  /// An FNV-1a hash, so that a restarted proxy can keep the kernel's entries. A collision only makes a client
  /// prefer one of its Service's endpoints.
  func tag(of endpoint: Destination) -> UInt32 {
    FNV1a.hash32("\(servicePort) \(endpoint)".utf8) >> 1
  }
}
