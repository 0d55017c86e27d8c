internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A Service whose endpoints are the pods that it selects, with the fields read once that are needed for each pod.
struct SelectingService: Sendable {
  let object: Service
  let key: ObjectKey
  let selector: LabelSelector
  let publishesNotReadyAddresses: Bool
  let hasClusterIP: Bool
  let hinting: Hinting
  /// The primary family first. Empty only for a headless Service from before dual-stack networking.
  let families: [IPAddress.Family]
  private let servicePorts: [(port: BackendPort, targetName: String?)]
  /// The result of `ports(of:)` if it is the same for all pods.
  private let fixedPorts: [BackendPort]?

  /// The results of `ports(of:)`, by the numbers of a pod's named ports. Replicas then share one array, so that
  /// neither time nor memory grows with the product of ports and pods.
  typealias ResolvedPorts = [[String: Int]: [BackendPort]]

  /// Fails for a Service whose endpoints are somebody else's to maintain.
  init?(_ service: Service) {
    let spec = service.spec
    guard spec.type != "ExternalName", !spec.selector.isEmpty else { return nil }
    object = service
    key = service.key
    selector = LabelSelector(matching: spec.selector)
    publishesNotReadyAddresses = spec.publishNotReadyAddresses
    hasClusterIP = !spec.clusterIP.isEmpty && spec.clusterIP != "None"
    hinting = Hinting(service)
    let declared = spec.ipFamilies.compactMap(IPAddress.Family.init(rawValue:))
    families = declared.isEmpty ? IPAddress(spec.clusterIP).map { [$0.family] } ?? [] : declared
    servicePorts = spec.ports.map(Self.target(of:)).sorted { $0.port < $1.port }
    fixedPorts = servicePorts.allSatisfy { $0.targetName == nil } ? servicePorts.map(\.port) : nil
  }

  var hasPorts: Bool { !servicePorts.isEmpty }

  /// Returns the selected pods: all of them, or those with these names.
  func pods(named names: Set<String>? = nil, in cache: Cache) -> [Pod] {
    guard let names else { return cache.list(Pod.self, in: key.namespace, matching: selector) }
    return names.sorted()
      .compactMap { cache.get(Pod.self, ObjectKey(namespace: key.namespace, name: $0)) }
      .filter { selector.matches($0.labels) }
  }

  /// Returns the pod's ports for this Service, sorted. A named port that the pod does not have is left out.
  func ports(of pod: Pod, resolved: inout ResolvedPorts) -> [BackendPort] {
    if let fixedPorts { return fixedPorts }
    let sidecars = pod.spec.initContainers.filter { $0.restartPolicy == "Always" }
    let declared = Dictionary(
      (pod.spec.containers + sidecars).flatMap(\.ports).map {
        ("\($0.name)/\($0.protocol)", $0.containerPort)
      }
    ) { first, _ in first }
    if let known = resolved[declared] { return known }
    let ports: [BackendPort] = servicePorts.compactMap { port, targetName in
      guard let targetName else { return port }
      return declared["\(targetName)/\(port.transport)"].map {
        BackendPort(
          name: port.name, number: $0, transport: port.transport, appProtocol: port.appProtocol)
      }
    }
    resolved[declared] = ports
    return ports
  }

  /// Returns the name that the pod has in this Service's DNS domain, or "" if it has none.
  func hostname(of pod: Pod) -> String {
    let spec = pod.spec
    return spec.subdomain == key.name ? spec.hostname : ""
  }

  /// Returns the labels of the Service's Endpoints and EndpointSlices, without those that name their manager.
  var inheritedLabels: FieldMap<String> {
    var labels = object.labels
    labels[NetworkLabel.headless] = hasClusterIP ? nil : ""
    return labels
  }

  private static func target(of port: ServicePort) -> (port: BackendPort, targetName: String?) {
    var number = port.port
    var name: String?
    switch port.targetPort {
    case .int(let target): number = target
    case .string(let target): name = target
    case nil: break
    }
    return (
      BackendPort(name: port.name, number: number, transport: port.protocol, appProtocol: port.appProtocol),
      name
    )
  }
}

extension Pod {
  /// The addresses at which the pod can be an endpoint, the primary one first. A finished pod has none, because
  /// its addresses may already belong to another pod.
  var endpointAddresses: [IPAddress] {
    guard !isTerminal else { return [] }
    let status = status
    let listed = status.podIPs.map(\.ip)
    return (listed.isEmpty ? [status.podIP] : listed).compactMap { IPAddress($0)?.unmapped }
  }
}
