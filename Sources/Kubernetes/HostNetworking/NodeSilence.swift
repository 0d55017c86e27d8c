package import KubeObject
package import KubeTypes

/// The verdict of a node's neighbors that its kernel does not respond.
package enum NodeSilence: String, Sendable {
  /// New connections go elsewhere, which costs nothing if the node has only paused.
  case avoided
  /// Its Lease is not renewed either. Connections, addresses and pods leave it if they have somewhere else to go.
  case lost

  /// A label of the Node, so that a watch can select the silent ones. The controller managers write it.
  package static let label = "tern.dev/silent"
  /// An annotation of an EndpointSlice: the addresses that would be ready if their nodes were not silent.
  package static let endpointsAnnotation = "tern.dev/avoided-endpoints"
}

extension Node {
  package var silence: NodeSilence? {
    labels[NodeSilence.label].map { NodeSilence(rawValue: $0) ?? .avoided }
  }

  /// Whether waiting for a word from it is in vain. That is no proof that it is off.
  package var isOutOfContact: Bool { isUnreachable || silence == .lost }
}

extension Service {
  /// Its owner wants connections to wait for a lost node, as they do in Kubernetes.
  package var keepsConnections: Bool { annotations["tern.dev/reset-connections"] == "false" }
}

extension EndpointSlice {
  package var avoidedAddresses: Set<IPAddress> {
    guard let text = annotations[NodeSilence.endpointsAnnotation] else { return [] }
    // Another controller manager may have made them ready again, and kept the annotation.
    let ready = endpoints.filter { $0.conditions.ready != false }.flatMap(\.addresses)
    return Set(text.split(separator: ",").compactMap { IPAddress($0) }).subtracting(
      ready.compactMap { IPAddress($0) })
  }
}

extension Endpoint {
  package func isAmong(_ set: Set<IPAddress>) -> Bool {
    !set.isEmpty && addresses.first.flatMap { IPAddress($0) }.map(set.contains) == true
  }
}
