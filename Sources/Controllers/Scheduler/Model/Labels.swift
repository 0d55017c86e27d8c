import KubeObject
import KubeTypes

struct Label: Hashable, Sendable {
  var key: String
  var value: String

  static let hostname = "kubernetes.io/hostname"
  static let zone = "topology.kubernetes.io/zone"
}

/// Labels sorted by key. Objects have few, so a list is smaller and faster than a dictionary.
struct Labels: Hashable, Sendable {
  var all: [Label] = []

  init() {}

  init(_ map: FieldMap<String>) { all = map.map { Label(key: $0.key, value: $0.value) } }

  subscript(key: String) -> String? {
    for index in all.indices where all[index].key == key { return all[index].value }
    return nil
  }
}

extension LabelSelector {
  func matches(_ labels: Labels) -> Bool { matches { labels[$0] } }

  /// A selector that is not valid selects nothing.
  init(lenient spec: LabelSelectorSpec?) { self = (try? LabelSelector(spec)) ?? .nothing }

  var isNothing: Bool { requirements.isEmpty && !isEverything }

  /// The requirements that list the values which a label may have. Indexes look things up by them.
  var anchors: [LabelRequirement] {
    requirements.filter { $0.comparison == .isIn || $0.comparison == .equals }
  }
}

/// All that a selector can see of a pod.
struct PodLabels: Hashable, Sendable {
  var namespace: String
  var labels: Labels
  var isTerminating: Bool
}

/// Selects pods by their labels and namespaces.
struct PodSelector: Hashable, Sendable {
  var labels: LabelSelector
  var namespaces: [String]
  /// Selects further namespaces by their labels.
  var namespaceSelector: LabelSelector?

  func matches(_ pod: PodLabels, namespaceLabels: [String: Labels]) -> Bool {
    guard labels.matches(pod.labels) else { return false }
    if namespaces.contains(pod.namespace) { return true }
    return namespaceSelector?.matches(namespaceLabels[pod.namespace] ?? Labels()) ?? false
  }

  /// The namespace, if the selector is limited to one.
  var onlyNamespace: String? { namespaceSelector == nil && namespaces.count == 1 ? namespaces[0] : nil }
}
