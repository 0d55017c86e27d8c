package import KubeObject
package import KubeTypes

/// What `tern node-network` tells the cluster about its WireGuard tunnel, in annotations of the Node.
package struct EncryptionReport: Equatable, Sendable {
  private enum Key: String {
    case state = "tern.dev/pod-encryption"
    case publicKey = "tern.dev/wireguard-key"
    case proof = "tern.dev/wireguard-proof"
    case problem = "tern.dev/wireguard-problem"
    case unreached = "tern.dev/wireguard-unreached"
  }

  /// An administrator's annotation: `ADDRESS:PORT`, where other nodes reach this one, as through a forwarded port.
  package static let endpointAnnotation = "tern.dev/wireguard-endpoint"
  private static let maxProblemLength = 400
  private static let maxUnreached = 8

  package let state: PodEncryption
  private let claimedKey: String?
  private let proof: String?
  /// Why the node has no tunnel, and the cure.
  package let problem: String?
  /// Some of the nodes with which it has had no handshake. Only while it prepares, so nothing is written at rest.
  package let unreached: [String]

  package init(
    _ state: PodEncryption = .off, key: NodeKey? = nil, problem: String? = nil, unreached: [String] = []
  ) {
    (self.state, claimedKey, proof) = (state, key?.publicKey, key?.proof)
    self.problem = problem.map { String($0.prefix(Self.maxProblemLength)) }
    self.unreached = state == .preparing ? Array(unreached.sorted().prefix(Self.maxUnreached)) : []
  }

  package init(_ node: Node) {
    let annotations = node.annotations
    state = annotations[Key.state.rawValue].flatMap(PodEncryption.init(rawValue:)) ?? .off
    (claimedKey, proof) = (annotations[Key.publicKey.rawValue], annotations[Key.proof.rawValue])
    problem = annotations[Key.problem.rawValue].map { String($0.prefix(Self.maxProblemLength)) }
    unreached = (annotations[Key.unreached.rawValue] ?? "").split(separator: ",").prefix(Self.maxUnreached)
      .map { String($0.prefix(253)) }
  }

  package var claimsKey: Bool { claimedKey != nil }

  /// The public key, if it is proven to be that of the node of this name. It costs the check of a signature.
  package func key(of nodeName: String) -> String? {
    guard let claimedKey, let proof, NodeKey.isProven(claimedKey, by: proof, nodeName: nodeName) else {
      return nil
    }
    return claimedKey
  }

  /// For a merge patch, in which null removes an annotation.
  package var annotations: [(key: String, value: JSONValue)] {
    let values: [(Key, String?)] = [
      (.state, state == .off ? nil : state.rawValue), (.publicKey, claimedKey), (.proof, proof),
      (.problem, problem), (.unreached, unreached.isEmpty ? nil : unreached.joined(separator: ",")),
    ]
    return values.map { ($0.rawValue, $1.map(JSONValue.string) ?? .null) }
  }
}
