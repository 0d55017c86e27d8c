internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NFTables

/// What the proxy keeps of a Service. Nothing that reaches a rule is text.
struct ServiceInfo: Equatable, Sendable {
  struct Port: Equatable, Sendable {
    var name: String
    var transport: TransportProtocol
    var port: UInt16
    var nodePort: UInt16?
    /// Whether the Service has this port on the nodes' own addresses.
    var isShared = false
  }

  private static let defaultAffinitySeconds = 10_800
  private static let maxAffinitySeconds = 86_400
  private static let rangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges"

  var uid: String
  /// At most one of each family.
  var clusterIPs: [IPAddress]
  var ports: [Port]
  var externalIPs: [IPAddress]
  var loadBalancerIPs: [IPAddress]
  var sourceRanges: [CIDR]
  var isInternalLocal: Bool
  var isExternalLocal: Bool
  var affinitySeconds: Int?
  var healthCheckPort: UInt16?
  var keepsConnections: Bool

  /// Fails for a Service that is not proxied: one that is headless or an ExternalName.
  init?(_ service: Service) {
    let spec = service.spec
    uid = service.uid
    keepsConnections = service.keepsConnections
    let addresses = Self.usable(spec.clusterIPs.isEmpty ? [spec.clusterIP] : spec.clusterIPs)
    clusterIPs = [IPAddress.Family.v4, .v6].compactMap { family in addresses.first { $0.family == family } }
    guard spec.type != "ExternalName", !clusterIPs.isEmpty else { return nil }
    let shared = Set(service.sharedPorts.map { "\($0.port)/\($0.protocol)" })
    ports = spec.ports.compactMap { port in
      guard let transport = TransportProtocol(field: port.protocol), let number = UInt16(port: port.port)
      else { return nil }
      return Port(
        name: port.name, transport: transport, port: number, nodePort: UInt16(port: port.nodePort),
        isShared: !shared.isEmpty && shared.contains("\(number)/\(transport.name.uppercased())"))
    }
    externalIPs = Self.usable(spec.externalIPs)
    // A load balancer in the mode `Proxy` must see its traffic, also that of pods (KEP-1860).
    loadBalancerIPs = Self.usable(
      service.status.loadBalancer.ingress.filter { $0.ipMode != "Proxy" }.map(\.ip))
    sourceRanges = Self.sourceRanges(of: service)
    isInternalLocal = spec.internalTrafficPolicy == "Local"
    isExternalLocal = spec.externalTrafficPolicy == "Local"
    if spec.sessionAffinity == "ClientIP" {
      let seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? Self.defaultAffinitySeconds
      affinitySeconds = min(max(seconds, 1), Self.maxAffinitySeconds)
    }
    if spec.type == "LoadBalancer", isExternalLocal {
      healthCheckPort = UInt16(port: spec.healthCheckNodePort)
    }
  }

  /// Upstream leaves the older annotation to the cloud's load balancer. On plain hosts the proxy is that balancer.
  private static func sourceRanges(of service: Service) -> [CIDR] {
    var texts = service.spec.loadBalancerSourceRanges
    if texts.isEmpty {
      texts = (service.annotations[rangesAnnotation] ?? "").split(separator: ",").map { String($0) }
    }
    return texts.map { text -> String in text.filter { !$0.isWhitespace } }.filter { !$0.isEmpty }.map {
      text in
      // A range that cannot be read admits nobody. To skip it would admit everybody if it is the only one.
      guard let range = CIDR(text) else { return CIDR(host: IPAddress(text.contains(":") ? .v6 : .v4, 0)) }
      guard range.address.unmapped != range.address else { return range }
      return CIDR(address: range.address.unmapped, prefix: range.prefix - 96) ?? range
    }
  }

  private static func usable(_ texts: [String]) -> [IPAddress] {
    texts.compactMap { IPAddress($0)?.unmapped }.filter { !$0.isUnspecified && !$0.isLoopback }
  }
}

extension UInt16 {
  /// Fails unless the number is a port.
  init?(port: Int) {
    guard (1...65_535).contains(port) else { return nil }
    self.init(port)
  }
}
