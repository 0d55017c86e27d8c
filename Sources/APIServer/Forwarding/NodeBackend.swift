internal import HostNetworking
package import KubeObject
internal import KubeTypes

extension Backend {
  /// The kubelet of a node, as the node's status tells. Throws 500 where it tells no address of a kind that
  /// is used, and 400 for a simulated node, which has no kubelet to connect to, or if no address is allowed.
  package static func kubelet(of node: JSONValue, _ options: ForwardingOptions, trust: Trust = .kubelet)
    async throws(APIStatus) -> Backend
  {
    guard node.labels[WellKnownKey.simulated]?.string != "true" else {
      throw .badRequest(
        "node \(node.name) is simulated: no container runs there, so its pods have no logs, and nothing can "
          + "be executed in them or forwarded to them")
    }
    guard !Node(node).isArbiter else {
      throw .badRequest("node \(node.name) is an arbiter, which runs no pods and has no kubelet API")
    }
    let told = node.at("status", "daemonEndpoints", "kubeletEndpoint", "Port")?.int ?? 0
    let isVerified = trust == .kubelet && options.kubeletCAs != nil
    return Backend(
      secure: true, host: try await host(of: node, options, isVerified: isVerified),
      port: (1...65535).contains(told) ? told : options.kubeletPort, trust: trust)
  }

  /// What `nodes/NAME/proxy` leads to: the kubelet, or with another port whatever listens there.
  package static func node(
    _ name: ProxyName, _ node: JSONValue, _ options: ForwardingOptions
  ) async throws(APIStatus) -> Backend {
    let kubelet = try await kubelet(of: node, options)
    if name.port.isEmpty || name.port == String(kubelet.port) {
      guard IPAddress(kubelet.host)?.isLoopback != true else { throw .badRequest("address not allowed") }
      return kubelet
    }
    // A name could lead anywhere by the time it is looked up, so only addresses are used here.
    let known = [kubelet.host] + addresses(of: node).filter { $0.type.hasSuffix("IP") }.map(\.address)
    guard let host = known.compactMap(proxyable).first else { throw .badRequest("address not allowed") }
    return Backend(secure: name.isSecure, host: host, port: try name.portNumber(), trust: .anyone)
  }

  private static func addresses(of node: JSONValue) -> [(type: String, address: String)] {
    (node.at("status", "addresses")?.array ?? []).map {
      ($0["type"]?.string ?? "", $0["address"]?.string ?? "")
    }
  }

  /// Tries the first address of each preferred type.
  private static func host(of node: JSONValue, _ options: ForwardingOptions, isVerified: Bool)
    async throws(APIStatus) -> String
  {
    let known = addresses(of: node)
    var failure: APIStatus?
    for type in options.addressTypes {
      guard let host = known.first(where: { $0.type == type })?.address else { continue }
      failure = .badRequest("address not allowed")
      if let address = IPAddress(host)?.unmapped {
        // NodeRestriction leaves a loopback address to administrators.
        if address.isGlobalUnicast || address.isLoopback { return address.text }
      } else if let resolved = await options.resolve(host) {
        // A second lookup may have another result, which only the check of a certificate would notice.
        if let address = proxyable(resolved) { return isVerified ? host : address }
      } else {
        failure = .unspecified("cannot resolve \(goQuoted(host)), the address of node \(node.name)")
      }
    }
    let list = known.map { "{\($0.type) \($0.address)}" }.joined(separator: " ")
    throw failure ?? .unspecified("no preferred addresses found; known addresses: [\(list)]")
  }
}
