internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// An endpoint in an EndpointSlice.
struct SliceEndpoint: Equatable, Sendable {
  /// What stays the same while an endpoint is updated in place.
  struct Identity: Hashable, Sendable {
    let addresses: [String]
    let hostname: String?
    let namespace: String
    let name: String
  }

  struct Hints: Equatable, Sendable {
    var zones: [String] = []
    var nodes: [String] = []
  }

  var addresses: [String]
  var hostname: String?
  var nodeName: String?
  var zone: String?
  var target: BackendTarget?
  var isReady: Bool?
  var isServing: Bool?
  var isTerminating: Bool?
  var hints = Hints()

  var identity: Identity {
    Identity(
      addresses: addresses, hostname: hostname, namespace: target?.namespace ?? "", name: target?.name ?? "")
  }
}

extension SliceEndpoint {
  /// The endpoint of a pod, with the conditions of KEP-1672.
  init(_ pod: Pod, at address: IPAddress, in zone: String?, of service: SelectingService) {
    let (isServing, isTerminating) = (pod.isReady, pod.isDeleting)
    let (hostname, nodeName) = (service.hostname(of: pod), pod.spec.nodeName)
    var isReady = service.publishesNotReadyAddresses || (isServing && !isTerminating)
    if PlantedControllerBug.sliceIgnoresReadiness.isPlanted { isReady = true }
    self.init(
      addresses: [address.text], hostname: hostname.isEmpty ? nil : hostname,
      nodeName: nodeName.isEmpty ? nil : nodeName, zone: zone, target: BackendTarget(pod), isReady: isReady,
      isServing: isServing, isTerminating: isTerminating)
  }

  init(_ endpoint: Endpoint) {
    let (conditions, hints) = (endpoint.conditions, endpoint.hints)
    self.init(
      addresses: endpoint.addresses, hostname: endpoint.hostname, nodeName: endpoint.nodeName,
      zone: endpoint.zone, target: endpoint.targetRef.map(BackendTarget.init), isReady: conditions.ready,
      isServing: conditions.serving, isTerminating: conditions.terminating,
      hints: Hints(zones: hints?.forZones.map(\.name) ?? [], nodes: hints?.forNodes.map(\.name) ?? []))
  }

  /// Ingress controllers differ in which of the two conditions they read.
  mutating func avoid() { (isReady, isServing, hints) = (false, false, Hints()) }

  var view: Endpoint {
    .with { endpoint in
      endpoint.addresses = addresses
      endpoint.conditions = .with {
        $0.ready = isReady
        $0.serving = isServing
        $0.terminating = isTerminating
      }
      endpoint.hostname = hostname
      endpoint.targetRef = target?.reference
      endpoint.nodeName = nodeName
      endpoint.zone = zone
      guard hints != Hints() else { return }
      endpoint.hints = EndpointHints.with {
        $0.forZones = hints.zones.map { zone in .with { $0.name = zone } }
        $0.forNodes = hints.nodes.map { node in .with { $0.name = node } }
      }
    }
  }
}
