internal import KubeObject
internal import NFTables

extension ServiceInfo {
  func routes(
    of key: ObjectKey, slices: [SliceInfo], node: NodeInfo, subset: EndpointSelection.Subset?
  ) -> [(Frontend, Route)] {
    clusterIPs.flatMap { clusterIP -> [(Frontend, Route)] in
      let family = clusterIP.family
      let keys = ports.map { EndpointSelection.Key(name: $0.name, transport: $0.transport, family: family) }
      let selections = EndpointSelection.all(keys, from: slices, zone: node.zone, subset: subset)
      let balancers = loadBalancerIPs.filter { $0.family == family }.map {
        ($0, allowedSources(of: $0, node: node))
      }
      return zip(ports, keys).flatMap { port, portKey -> [(Frontend, Route)] in
        guard let selection = selections[portKey] else { return [] }
        return routes(
          of: key, port: port, clusterIP: clusterIP, balancers: balancers, selection: selection, node: node)
      }
    }
  }

  private func routes(
    of key: ObjectKey, port: Port, clusterIP: IPAddress, balancers: [(IPAddress, [CIDR])],
    selection: EndpointSelection, node: NodeInfo
  ) -> [(Frontend, Route)] {
    func frontend(_ address: IPAddress, _ number: UInt16) -> Frontend {
      Frontend(address: address, transport: port.transport, port: number)
    }
    let family = clusterIP.family
    // Moving a UDP flow ends its DTLS or QUIC session, so that is left to `LostNodes`, like the reset of a connection.
    let serving = port.transport == .udp ? selection.serving + selection.avoided : selection.serving
    let inner = Route(
      kind: .clusterIP, endpoints: isInternalLocal ? selection.local : selection.cluster,
      hasEndpointsAnywhere: !selection.cluster.isEmpty,
      affinity: affinitySeconds.map {
        Route.Affinity(servicePort: "\(key):\(port.name)", timeoutSeconds: $0)
      },
      hairpinAddresses: selection.hairpinAddresses, servingEndpoints: serving,
      namespace: key.namespace, keepsConnections: keepsConnections)
    var outer = inner
    outer.kind = isExternalLocal ? .externalLocal(inside: selection.cluster) : .external
    outer.endpoints = isExternalLocal ? selection.local : selection.cluster

    var routes = [(frontend(clusterIP, port.port), inner)]
    for (address, ranges) in balancers {
      var guarded = outer
      guarded.sourceRanges = ranges
      routes.append((frontend(address, port.port), guarded))
      // A node that holds the address serves node ports on it, which would be a way around the ranges.
      if let nodePort = port.nodePort, !guarded.sourceRanges.isEmpty, !node.addresses.contains(address) {
        guarded.isAllocated = false
        routes.append((frontend(address, nodePort), guarded))
      }
    }
    // The tunnel has no socket while its device is missing, and the controller knows only the default port.
    let isTunnel = port.transport == .udp && port.port == node.vxlanPort
    for address in node.sharedAddresses where port.isShared && !isTunnel && address.family == family {
      var shared = outer
      shared.sourceRanges = allowedSources(of: address, node: node)
      shared.yieldsToPrograms = true
      routes.append((frontend(address, port.port), shared))
    }
    for address in externalIPs where address.family == family {
      var chosen = outer
      chosen.isAllocated = false
      routes.append((frontend(address, port.port), chosen))
    }
    if let nodePort = port.nodePort { routes.append((frontend(IPAddress(family, 0), nodePort), outer)) }
    return routes
  }

  private func allowedSources(of address: IPAddress, node: NodeInfo) -> [CIDR] {
    let ranges = sourceRanges.filter { $0.address.family == address.family }
    guard !ranges.contains(where: { $0.prefix == 0 }) else { return [] }
    // A node that holds the load balancer's address uses it as the source of its own connections to it.
    let allowsNode = ranges.contains { node.addresses.contains(where: $0.contains) }
    return allowsNode ? ranges + [CIDR(host: address)] : ranges
  }
}

extension CIDR {
  init(host address: IPAddress) {
    guard let range = CIDR(address: address, prefix: address.family.bits) else {
      preconditionFailure("the length of an address is a valid prefix")
    }
    self = range
  }
}
