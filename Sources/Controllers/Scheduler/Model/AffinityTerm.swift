import KubeObject
import KubeTypes

/// One term of a pod's affinity or anti-affinity to other pods.
///
/// The API server has already merged `matchLabelKeys` and `mismatchLabelKeys` into the selector (KEP-3633).
struct AffinityTerm: Hashable, Sendable {
  enum Role: Hashable, Sendable {
    case affinity
    case antiAffinity
    /// The weight is negative for anti-affinity.
    case preference(weight: Int)
  }

  var role: Role
  var selector: PodSelector
  var topologyKey: String

  private init(_ term: PodAffinityTerm, _ role: Role, namespace: String) {
    self.role = role
    topologyKey = term.topologyKey
    selector = PodSelector(
      labels: LabelSelector(lenient: term.labelSelector), namespaces: term.namespaces,
      namespaceSelector: term.namespaceSelector.map { LabelSelector(lenient: $0) })
    if selector.namespaces.isEmpty, selector.namespaceSelector == nil { selector.namespaces = [namespace] }
  }

  static func all(of affinity: Affinity?, namespace: String) -> [AffinityTerm] {
    var terms: [AffinityTerm] = []
    func add(_ required: [PodAffinityTerm], _ role: Role, _ preferred: [WeightedPodAffinityTerm], sign: Int) {
      terms += required.map { AffinityTerm($0, role, namespace: namespace) }
      terms += preferred.map {
        let weight = sign * min(max($0.weight, 0), 100)
        return AffinityTerm($0.podAffinityTerm, .preference(weight: weight), namespace: namespace)
      }
    }
    if let near = affinity?.podAffinity {
      add(
        near.requiredDuringSchedulingIgnoredDuringExecution, .affinity,
        near.preferredDuringSchedulingIgnoredDuringExecution, sign: 1)
    }
    if let apart = affinity?.podAntiAffinity {
      add(
        apart.requiredDuringSchedulingIgnoredDuringExecution, .antiAffinity,
        apart.preferredDuringSchedulingIgnoredDuringExecution, sign: -1)
    }
    return terms
  }
}
