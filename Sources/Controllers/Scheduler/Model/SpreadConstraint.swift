import KubeObject
import KubeTypes

/// A topology spread constraint (KEP-895).
struct SpreadConstraint: Hashable, Sendable {
  var topologyKey: String
  var maxSkew: Int
  var isRequired = false
  var selector = LabelSelector.nothing
  var minDomains = 1
  var honorsNodeAffinity = true
  var honorsTaints = false

  /// Applies to the pods of Services and workloads that have no constraints of their own (KEP-1258).
  static let systemDefaults = [
    SpreadConstraint(topologyKey: Label.hostname, maxSkew: 3),
    SpreadConstraint(topologyKey: Label.zone, maxSkew: 5),
  ]
}

extension SpreadConstraint {
  init(_ source: TopologySpreadConstraint, podLabels: Labels) {
    self.init(
      topologyKey: source.topologyKey, maxSkew: min(max(source.maxSkew, 1), Int(Int32.max)),
      isRequired: source.whenUnsatisfiable == "DoNotSchedule",
      selector: LabelSelector(lenient: source.labelSelector), minDomains: source.minDomains ?? 1,
      honorsNodeAffinity: source.nodeAffinityPolicy != "Ignore",
      honorsTaints: source.nodeTaintsPolicy == "Honor")
    let own = source.matchLabelKeys.compactMap { key in
      podLabels[key].map { LabelRequirement(key, .isIn, [$0]) }
    }
    if !own.isEmpty, !selector.isNothing {
      selector = LabelSelector(requirements: selector.requirements + own)
    }
  }
}
