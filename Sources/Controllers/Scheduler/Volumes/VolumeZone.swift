import KubeTypes

/// Keeps a pod in the zones and regions that its volumes name in their labels.
struct VolumeZone: Sendable {
  private struct Requirement {
    var key: String
    var successor: String
    var values: [String]
  }

  private static let region = "topology.kubernetes.io/region"
  /// Each label, and the one that has replaced it on nodes.
  private static let keys = [
    (Label.zone, Label.zone), (region, region), ("failure-domain.beta.kubernetes.io/zone", Label.zone),
    ("failure-domain.beta.kubernetes.io/region", region),
  ]

  private var requirements: [Requirement] = []

  mutating func add(_ volume: PersistentVolume) {
    for (key, successor) in Self.keys {
      guard let list = volume.labels[key] else { continue }
      let values = list.split(separator: "__", omittingEmptySubsequences: false).map(String.init)
      if !values.contains("") {
        requirements.append(Requirement(key: key, successor: successor, values: values))
      }
    }
  }

  func filter(_ candidates: inout Candidates, in nodes: NodeTable) {
    guard !requirements.isEmpty else { return }
    candidates.filter { slot in
      // A cluster of one zone need not label its nodes.
      guard let labels = nodes.infos[slot]?.labels, Self.keys.contains(where: { labels[$0.0] != nil }) else {
        return []
      }
      let fits = requirements.allSatisfy { requirement in
        (labels[requirement.key] ?? labels[requirement.successor]).map(requirement.values.contains) ?? false
      }
      return fits ? [] : .volumeZone
    }
  }
}
