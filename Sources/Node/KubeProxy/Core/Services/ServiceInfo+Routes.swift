internal import KubeObject

extension ServiceInfo {
  func routes(of key: ObjectKey, slices: [SliceInfo], node: NodeInfo) -> [(Frontend, Route)] {
    clusterIPs.flatMap { clusterIP in
      ports.flatMap { port in
        let selection = EndpointSelection(slices, port: port, family: clusterIP.family, zone: node.zone)
        return routes(of: key, port: port, clusterIP: clusterIP, selection: selection, node: node)
      }
    }
  }

  private func routes(
    of key: ObjectKey, port: Port, clusterIP: IPAddress, selection: EndpointSelection, node: NodeInfo
  ) -> [(Frontend, Route)] {
    func frontend(_ address: IPAddress, _ number: UInt16) -> Frontend {
      Frontend(address: address, transport: port.transport, port: number)
    }
    let family = clusterIP.family
    let inner = Route(
      kind: .clusterIP, endpoints: isInternalLocal ? selection.local : selection.cluster,
      hasEndpointsAnywhere: !selection.cluster.isEmpty,
      affinity: affinitySeconds.map {
        Route.Affinity(servicePort: "\(key):\(port.name)", timeoutSeconds: $0)
      },
      hairpinAddresses: selection.hairpinAddresses, servingEndpoints: selection.serving)
    var outer = inner
    outer.kind = isExternalLocal ? .externalLocal(inside: selection.cluster) : .external
    outer.endpoints = isExternalLocal ? selection.local : selection.cluster

    var routes = [(frontend(clusterIP, port.port), inner)]
    for address in loadBalancerIPs where address.family == family {
      var guarded = outer
      guarded.sourceRanges = allowedSources(of: address, node: node)
      routes.append((frontend(address, port.port), guarded))
      // A node that holds the address serves node ports on it, which would be a way around the ranges.
      if let nodePort = port.nodePort, !guarded.sourceRanges.isEmpty, !node.addresses.contains(address),
        !ports.contains(where: { $0.port == nodePort && $0.transport == port.transport })
      {
        guarded.isAllocated = false
        routes.append((frontend(address, nodePort), guarded))
      }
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
