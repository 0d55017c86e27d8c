internal import HostNetworking
internal import KubeHelpers
internal import KubeTypes

/// Where a DaemonSet's pods belong, and what they look like.
struct DaemonTemplate {
  /// What a node allows.
  enum Fit {
    case run
    /// A NoSchedule taint keeps new pods away, but a running one may stay.
    case keep
    case remove
  }

  /// The API server counts the changes of the template in this annotation, and pods get the count as a label.
  static let generationAnnotation = "deprecated.daemonset.template.generation"
  static let generationLabel = "pod-template-generation"

  private let set: DaemonSet
  private let tolerations: [Toleration]
  private let taints: TaintMatcher
  private let nodes: NodeMatcher
  private let nodeName: String
  private let generation: String?

  init(_ set: DaemonSet) {
    let spec = set.spec.template.spec
    self.set = set
    tolerations = Self.tolerations(of: spec)
    taints = TaintMatcher(tolerations)
    nodes = NodeMatcher(requiredBy: spec)
    nodeName = spec.nodeName
    generation = set.annotations[Self.generationAnnotation].flatMap { Int($0) }.map(String.init)
  }

  func fit(on node: Node) -> Fit {
    // Many DaemonSets tolerate every taint. A pod that can never start would stall their rollouts.
    guard !node.isArbiter else { return .remove }
    guard nodeName.isEmpty || nodeName == node.name, nodes.matches(node) else { return .remove }
    let effects = node.spec.taints.filter { !taints.tolerates($0) }.map(\.effect)
    return effects.contains(.noExecute) ? .remove : effects.contains(.noSchedule) ? .keep : .run
  }

  /// Whether the pod was made from the current template. The generation tells so even if the hash has
  /// changed.
  func isCurrent(_ pod: Pod, hash: String) -> Bool {
    let labels = pod.labels
    return labels[RevisionHistory.podLabel] == hash
      || (generation != nil && labels[Self.generationLabel] == generation)
  }

  /// A pod without a name, which the scheduler can only bind to this node.
  func makePod(on node: String, hash: String) -> Pod {
    var pod = Pod(template: set.spec.template, controlledBy: set)
    pod.metadata.labels[RevisionHistory.podLabel] = hash
    if let generation { pod.metadata.labels[Self.generationLabel] = generation }
    pod.spec.tolerations = tolerations
    let requirement = NodeSelectorRequirement.with {
      $0.key = "metadata.name"
      $0.operator = "In"
      $0.values = [node]
    }
    var affinity = pod.spec.affinity ?? Affinity()
    affinity.nodeAffinity = (affinity.nodeAffinity ?? NodeAffinity()).with {
      $0.requiredDuringSchedulingIgnoredDuringExecution = .with {
        $0.nodeSelectorTerms = [.with { $0.matchFields = [requirement] }]
      }
    }
    pod.spec.affinity = affinity
    return pod
  }

  /// The node that a daemon pod is bound or pinned to.
  static func targetNode(of pod: Pod) -> String? {
    let spec = pod.spec
    if !spec.nodeName.isEmpty { return spec.nodeName }
    let terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
    let pin = (terms ?? []).flatMap(\.matchFields).first { $0.key == "metadata.name" && $0.operator == "In" }
    return pin?.values.count == 1 ? pin?.values.first : nil
  }

  /// The template's tolerations, and those that keep a daemon on a node in trouble, without a time limit.
  private static func tolerations(of spec: PodSpec) -> [Toleration] {
    var added: [(String, TaintEffect)] = [
      ("not-ready", .noExecute), ("unreachable", .noExecute), ("disk-pressure", .noSchedule),
      ("memory-pressure", .noSchedule), ("pid-pressure", .noSchedule), ("unschedulable", .noSchedule),
    ]
    if spec.hostNetwork { added.append(("network-unavailable", .noSchedule)) }
    var all = spec.tolerations
    for (name, effect) in added {
      let toleration = Toleration.with {
        $0.key = "node.kubernetes.io/" + name
        $0.operator = "Exists"
        $0.effect = effect
      }
      let same = all.indices.filter {
        all[$0].key == toleration.key && all[$0].operator == "Exists" && all[$0].effect == effect
      }
      for index in same { all[index] = toleration }
      if same.isEmpty { all.append(toleration) }
    }
    return all
  }
}
