package import KubeTypes

/// A port of the node that a pod takes.
package struct HostPort: Hashable, Sendable {
  private static let anyAddress = "0.0.0.0"

  package let address: String
  package let transport: String
  package let number: Int

  package var isOnAllAddresses: Bool { address == Self.anyAddress }

  package func conflicts(with other: HostPort) -> Bool {
    number == other.number && transport == other.transport
      && (address == other.address || isOnAllAddresses || other.isOnAllAddresses)
  }

  fileprivate init?(_ port: ContainerPort) {
    guard port.hostPort > 0 else { return nil }
    address = port.hostIP.isEmpty ? Self.anyAddress : port.hostIP
    transport = port.protocol.isEmpty ? "TCP" : port.protocol
    number = port.hostPort
  }
}

extension PodSpec {
  /// The host ports of the containers and sidecars. Other init containers do not keep theirs.
  package var hostPorts: [HostPort] {
    (initContainers.filter { $0.restartPolicy == "Always" } + containers).flatMap {
      $0.ports.compactMap(HostPort.init)
    }
  }
}
