package import KubeObject

extension Backend {
  /// The kubelet of a node, as the node's status tells. Throws 500 where it tells no address of a kind that
  /// is used, and 400 for a simulated node, which has no kubelet to connect to.
  package static func kubelet(of node: JSONValue, _ options: ForwardingOptions) throws(APIStatus) -> Backend {
    guard node.labels["tern.dev/simulated"]?.string != "true" else {
      throw .badRequest(
        "node \(node.name) is simulated: no container runs there, so its pods have no logs, and nothing can "
          + "be executed in them or forwarded to them")
    }
    let told = node.at("status", "daemonEndpoints", "kubeletEndpoint", "Port")?.int ?? 0
    return Backend(
      secure: true, host: try address(of: node, options.addressTypes),
      port: (1...65535).contains(told) ? told : options.kubeletPort, trust: .kubelet)
  }

  /// What `nodes/NAME/proxy` leads to: the kubelet, or with another port whatever listens there.
  package static func node(
    _ name: ProxyName, _ node: JSONValue, _ options: ForwardingOptions
  ) throws(APIStatus) -> Backend {
    let kubelet = try kubelet(of: node, options)
    if name.port.isEmpty || name.port == String(kubelet.port) {
      let host = kubelet.host.utf8
      let isAddress =
        host.contains(UInt8(ascii: ":")) || host.allSatisfy { "0123456789.".utf8.contains($0) }
      guard !isAddress || isProxyable(kubelet.host) else { throw .badRequest("address not allowed") }
      return kubelet
    }
    // A name could lead anywhere by the time it is looked up, so only addresses are used here.
    let known = [kubelet.host] + addresses(of: node).filter { $0.type.hasSuffix("IP") }.map(\.address)
    guard let host = known.first(where: isProxyable) else { throw .badRequest("address not allowed") }
    return Backend(secure: name.isSecure, host: host, port: try name.portNumber(), trust: .anyone)
  }

  private static func addresses(of node: JSONValue) -> [(type: String, address: String)] {
    (node.at("status", "addresses")?.array ?? []).map {
      ($0["type"]?.string ?? "", $0["address"]?.string ?? "")
    }
  }

  private static func address(of node: JSONValue, _ types: [String]) throws(APIStatus) -> String {
    let known = addresses(of: node)
    for type in types {
      if let found = known.first(where: { $0.type == type }) { return found.address }
    }
    let list = known.map { "{\($0.type) \($0.address)}" }.joined(separator: " ")
    throw .unspecified("no preferred addresses found; known addresses: [\(list)]")
  }
}
