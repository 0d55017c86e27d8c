internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Keeps the Service kube-system/kube-dns, whose endpoints are the ready nodes that run `tern dns`. A node
/// that reports its server as unavailable is left out.
///
/// Once the Service selects a ready pod, such as CoreDNS's, the controller removes its endpoints.
///
/// A node writes its own label and address. So it cannot take another server's address, and cannot join while the
/// Service has a selector, when it might be the only endpoint for all nodes.
struct ClusterDNSController: Reconciler {
  private static let key = ObjectKey(namespace: "kube-system", name: "kube-dns")
  private static let manager = "cluster-dns.tern.dev"
  /// The names in CoreDNS's manifest, so that it can be applied over this Service.
  private static let ports = [(name: "dns", transport: "UDP"), (name: "dns-tcp", transport: "TCP")]
  /// An annotation with the comma-separated `formerServers`.
  private static let standbyKey = "tern.dev/standby-nodes"
  private static let metricsPort = 9153
  private static let endpointsPerSlice = 1000

  private struct Server: Equatable {
    var node: String
    var address: IPAddress
    var port: Int
  }

  let name = "cluster-dns-controller"
  let address: IPAddress
  /// The nodes that served when the Service got its selector. They stand in while it selects no ready pod.
  private var formerServers: Set<String> = []

  init(address: IPAddress) { self.address = address }

  func register(_ watches: inout Watches) {
    watches.start(Self.key)
    watches.watch(Service.self) { old, new, _ in (new ?? old)?.key == Self.key ? [Self.key] : [] }
    watches.watch(EndpointSlice.self) { old, new, _ in
      [old, new].contains { $0.map { Self.isOurs($0) || Self.isOfService($0) } == true } ? [Self.key] : []
    }
    watches.watch(Node.self) { old, new, _ in old.flatMap(server) == new.flatMap(server) ? [] : [Self.key] }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let service = context.cache.get(Service.self, Self.key) else {
      plan.send(.create(newService))
      return plan
    }
    let all = context.cache.list(EndpointSlice.self, in: Self.key.namespace)
    let servers = servers(of: service, slices: all, nodes: context.cache.list(Node.self))
    let wanted = service.isDeleting ? [] : slices(of: service, servers: servers) + standbyRecord(of: service)
    let present = all.filter(Self.isOurs)
    for slice in wanted {
      guard let old = present.first(where: { $0.name == slice.name }) else {
        plan.send(.create(slice))
        continue
      }
      let new = old.with {
        $0.metadata.labels.merge(slice.labels)
        $0.metadata.annotations.merge(slice.annotations)
        $0.metadata.ownerReferences = slice.metadata.ownerReferences
        $0.ports = slice.ports
        $0.endpoints = slice.endpoints
      }
      if new != old { plan.send(.update(new)) }
    }
    plan.send(all: present.filter { old in !wanted.contains { $0.name == old.name } }.map { .delete($0) })
    return plan
  }

  private static func isOurs(_ slice: EndpointSlice) -> Bool {
    slice.namespace == key.namespace && slice.labels[NetworkLabel.sliceManagedBy] == manager
  }

  private static func isOfService(_ slice: EndpointSlice) -> Bool {
    slice.namespace == key.namespace && slice.labels[NetworkLabel.serviceName] == key.name
  }

  private mutating func servers(of service: Service, slices: [EndpointSlice], nodes: [Node]) -> [Server] {
    let listed = slices.filter(Self.isOurs).flatMap(\.endpoints).map {
      ($0.addresses.first ?? "", $0.nodeName ?? "")
    }
    let holders = Dictionary(listed) { first, _ in first }
    let candidates = nodes.compactMap(server)
    // kube-proxy keeps one endpoint for each address, so a second one could displace the first one's hint.
    let claims = Dictionary(grouping: candidates, by: \.address).mapValues { rivals in
      rivals.first { holders[$0.address.text] == $0.node } ?? rivals[0]
    }
    let servers = candidates.filter { claims[$0.address] == $0 }
    guard !service.spec.selector.isEmpty else {
      formerServers = Set(servers.map(\.node))
      return servers
    }
    formerServers.formUnion(holders.values)
    for slice in slices where Self.isOurs(slice) {
      let names: String = slice.annotations[Self.standbyKey] ?? ""
      formerServers.formUnion(names.split(separator: ",").map { String($0) })
    }
    let isServedByPods = slices.contains { slice in
      Self.isOfService(slice) && !Self.isOurs(slice) && slice.addressType == address.family.rawValue
        && slice.ports.contains { $0.protocol == "UDP" }
        && slice.endpoints.contains { $0.conditions.ready ?? true }
    }
    return isServedByPods ? [] : servers.filter { formerServers.contains($0.node) }
  }

  private func server(on node: Node) -> Server? {
    guard let port = node.labels[NodeNetworkKey.dnsPort].flatMap({ Int($0) }), (1...65535).contains(port),
      node.isReady,
      !node.status.conditions.contains(where: {
        $0.type == NodeNetworkKey.dnsUnavailable && $0.status == .true
      }),
      let address = node.hostAddresses.first(where: { $0.family == address.family })
    else { return nil }
    return Server(node: node.name, address: address, port: port)
  }

  private var newService: Service {
    var service = Service()
    service.metadata.namespace = Self.key.namespace
    service.metadata.name = Self.key.name
    service.metadata.labels = [
      "k8s-app": "kube-dns", "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "DNS",
    ]
    service.spec.clusterIP = address.text
    service.spec.ipFamilies = [address.family.rawValue]
    service.spec.trafficDistribution = "PreferSameNode"
    service.spec.ports = Self.ports.map { name, transport in
      ServicePort.with { ($0.name, $0.protocol, $0.port) = (name, transport, 53) }
    }
    return service
  }

  private func slices(of service: Service, servers: [Server]) -> [EndpointSlice] {
    Dictionary(grouping: servers, by: \.port).sorted { $0.key < $1.key }.flatMap {
      port, servers in
      stride(from: 0, to: servers.count, by: Self.endpointsPerSlice).map { start in
        var slice = emptySlice(of: service, port: port, number: start / Self.endpointsPerSlice)
        slice.endpoints = servers[start...].prefix(Self.endpointsPerSlice).map(Self.endpoint)
        return slice
      }
    }
  }

  /// A slice without endpoints, from which the next leader learns `formerServers`.
  private func standbyRecord(of service: Service) -> [EndpointSlice] {
    guard !service.spec.selector.isEmpty, !formerServers.isEmpty else { return [] }
    var slice = emptySlice(of: service, port: 0, number: 0)
    slice.metadata.name = "\(service.name)-standby"
    slice.ports = []
    // That many names always fit into the 256 KiB of annotations.
    let names: [String] = Array(formerServers.sorted().prefix(Self.endpointsPerSlice))
    slice.metadata.annotations[Self.standbyKey] = names.joined(separator: ",")
    return [slice]
  }

  private func emptySlice(of service: Service, port: Int, number: Int) -> EndpointSlice {
    var slice = EndpointSlice()
    slice.metadata.namespace = service.namespace
    slice.metadata.name = "\(service.name)-\(address.family.rawValue.lowercased())-\(port)-\(number)"
    slice.metadata.labels = [
      NetworkLabel.serviceName: service.name, NetworkLabel.sliceManagedBy: Self.manager,
    ]
    slice.metadata.ownerReferences = [
      OwnerReference.with {
        ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Service", service.name, service.uid)
        $0.controller = true
      }
    ]
    slice.addressType = address.family.rawValue
    // Another server's manifest may rename the ports.
    slice.ports = service.spec.ports.filter { $0.port == 53 && $0.name != "metrics" }.map { served in
      EndpointSlicePort.with { ($0.name, $0.protocol, $0.port) = (served.name, served.protocol, port) }
    }
    // Prometheus finds its targets by the ports of slices, so the Service needs none for them.
    slice.ports.append(
      EndpointSlicePort.with { ($0.name, $0.protocol, $0.port) = ("metrics", "TCP", Self.metricsPort) })
    return slice
  }

  /// The hint keeps a pod's queries on its own node, where they survive the loss of any other.
  private static func endpoint(_ server: Server) -> Endpoint {
    var endpoint = Endpoint()
    endpoint.addresses = [server.address.text]
    endpoint.conditions.ready = true
    endpoint.conditions.serving = true
    endpoint.conditions.terminating = false
    endpoint.nodeName = server.node
    endpoint.hints = EndpointHints.with { $0.forNodes = [ForNode.with { $0.name = server.node }] }
    return endpoint
  }
}
