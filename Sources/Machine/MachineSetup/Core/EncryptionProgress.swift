internal import Host
internal import WireGuard

/// How far the nodes have followed a step of `tern settings --pod-encryption`.
struct EncryptionProgress: Sendable {
  private static let maxShown = 10

  private let obstacles: [(node: String, obstacle: NodeEncryption.Obstacle)]

  init(of nodes: [NodeEncryption], toward state: PodEncryption) {
    let all = nodes.compactMap { node in node.obstacle(to: state).map { (node: node.name, obstacle: $0) } }
    // A node that has no tunnel is the reason why the others do not reach it.
    let broken = Set(all.filter { if case .unreached = $0.obstacle { false } else { true } }.map(\.node))
    obstacles = all.compactMap { node, obstacle in
      guard case .unreached(let names) = obstacle else { return (node, obstacle) }
      let others = names.filter { !broken.contains($0) }
      return others.isEmpty ? nil : (node, .unreached(others))
    }
  }

  var isComplete: Bool { obstacles.isEmpty }

  /// The nodes that may yet follow by themselves.
  var awaited: [String] {
    obstacles.compactMap { node, obstacle in
      switch obstacle {
      case .failed, .notReady: nil
      case .unresponsive, .unprovenKey, .unreached: node
      }
    }
  }

  /// An indented line for each node that has not followed.
  var lines: String {
    let shown = obstacles.prefix(Self.maxShown).map { node, obstacle in
      "  " + "\(node) \(obstacle.explanation.cause). \(obstacle.explanation.cure)".escapingControlCharacters
    }
    let rest = obstacles.count - shown.count
    return (shown + (rest > 0 ? ["  and \(rest) more"] : [])).joined(separator: "\n")
  }
}
