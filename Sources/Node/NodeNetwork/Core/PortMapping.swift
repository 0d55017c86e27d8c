internal import KubeObject
internal import KubeTypes

/// A host port of a pod. The portmap plugin writes its rules only once, when the pod starts, so the node network keeps
/// a copy that serves after a firewall has flushed them.
struct PortMapping: Equatable, Sendable {
  struct Frontend: Hashable, Sendable {
    /// Unspecified for all of the node's addresses of this family.
    var address: IPAddress
    var port: TransportPort
  }

  /// A pod's further ports have only the plugin's rules.
  static let maxPortsPerPod = 1024

  var frontend: Frontend
  var podAddress: IPAddress
  var podPort: UInt16

  /// Nil if the pod has none.
  static func all(of pod: Pod) -> [PortMapping]? {
    let (spec, status) = (pod.spec, pod.status)
    guard !spec.hostNetwork, status.phase != .succeeded, status.phase != .failed else { return nil }
    // The address of a sandbox that has stopped may be another pod's by now.
    guard
      !status.conditions.contains(where: { $0.type == "PodReadyToStartContainers" && $0.status == .false })
    else { return nil }
    let addresses = status.podIPs.prefix(2).compactMap { IPAddress($0.ip) }
    let containers = spec.initContainers.filter { $0.restartPolicy == "Always" } + spec.containers
    var mappings: [PortMapping] = []
    for port in containers.flatMap(\.ports).filter({ $0.hostPort > 0 }).prefix(maxPortsPerPod) {
      guard let hostPort = TransportPort(port.protocol, port.hostPort),
        let podPort = UInt16(exactly: port.containerPort)
      else { continue }
      for address in addresses {
        let host = port.hostIP.isEmpty ? IPAddress(address.family, 0) : IPAddress(port.hostIP)
        guard let host, host.family == address.family else { continue }
        mappings.append(
          PortMapping(
            frontend: Frontend(address: host, port: hostPort), podAddress: address, podPort: podPort))
      }
    }
    return mappings.isEmpty ? nil : mappings
  }
}
