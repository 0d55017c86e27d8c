package import KubeTypes

/// What a node says of its neighbors, in an annotation of its own Node: `b=avoided,c=heard`.
///
/// It is empty while all is well, so it costs no write. A Node without it takes no part.
package struct NeighborReport: Equatable, Sendable {
  package enum Finding: String, Sendable {
    case avoided
    case lost
    /// That neighbor calls this node silent, but responds to its pings. So the path works in both directions.
    /// Of an unreachable node, it says only that the node responds again.
    case heard
  }

  package static let annotation = "tern.dev/neighbors"

  package var findings: [String: Finding] = [:]

  package init() {}

  /// Ignores what it cannot read, and all beyond the number of a node's neighbors.
  package init(_ text: String) {
    let limit = NeighborRing.maxNeighbors
    for item in text.prefix(4096).split(separator: ",", maxSplits: limit).prefix(limit) {
      let parts = item.split(separator: "=")
      if parts.count == 2 { findings[String(parts[0])] = Finding(rawValue: String(parts[1])) }
    }
  }

  package var text: String {
    findings.map { "\($0.key)=\($0.value.rawValue)" }.sorted().joined(separator: ",")
  }

  package func callsSilent(_ node: String) -> Bool { findings[node].map { $0 != .heard } ?? false }
}

extension Node {
  /// Nil for a node that takes no part in the pings.
  package var neighborReport: NeighborReport? {
    annotations[NeighborReport.annotation].map(NeighborReport.init)
  }
}
