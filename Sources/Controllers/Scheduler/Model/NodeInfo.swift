import KubeHelpers
import KubeObject
import KubeTypes

/// What scheduling needs to know of a Node. Most updates of a Node change none of it.
struct NodeInfo: Equatable, Sendable {
  struct NodeTaint: Equatable, Sendable {
    var key: String
    var value: String
    var effect: TaintEffect
  }

  struct Image: Equatable, Sendable {
    var name: String
    var size: Int
  }

  var name: String
  var labels: Labels
  var isUnschedulable: Bool
  var taints: [NodeTaint]
  var allocatable: Resources
  var maxPods: Int
  var features: DeclaredFeatures
  var images: [Image] = []

  init(_ node: Node, strings: inout Pool<String>) {
    let (spec, status) = (node.spec, node.status)
    name = node.name
    labels = Labels(node.labels)
    labels.all = labels.all.map { Label(key: strings.shared($0.key), value: $0.value) }
    isUnschedulable = spec.unschedulable
    taints = spec.taints.map { NodeTaint(key: strings.shared($0.key), value: $0.value, effect: $0.effect) }
    allocatable = Resources(status.allocatable, limit: Resources.largestCapacity)
    maxPods = Int(status.allocatable["pods"]?.value ?? 0)
    features = DeclaredFeatures(declared: status.declaredFeatures)
    var seen: Set<String> = []
    for image in status.images {
      let size = min(max(image.sizeBytes, 0), 1 << 40)
      for name in image.names where seen.insert(name).inserted {
        images.append(Image(name: strings.shared(name), size: size))
      }
    }
  }

  func matches(_ matcher: NodeMatcher) -> Bool { matcher.matches(name: name) { labels[$0] } }

  /// Returns whether a taint keeps pods with these tolerations away.
  func repels(_ tolerations: TaintMatcher) -> Bool {
    taints.contains {
      $0.effect != .preferNoSchedule
        && !tolerations.tolerates(key: $0.key, value: $0.value, effect: $0.effect)
    }
  }
}

/// The features of a kubelet that a pod can depend on (KEP-5328).
struct DeclaredFeatures: OptionSet, Hashable, Sendable {
  let rawValue: UInt8

  static let restartAllContainers = DeclaredFeatures(rawValue: 1)
  static let userNamespacesWithHostNetwork = DeclaredFeatures(rawValue: 2)
}

extension DeclaredFeatures {
  init(declared names: [String]) {
    self = []
    if names.contains("RestartAllContainersOnContainerExits") { insert(.restartAllContainers) }
    if names.contains("UserNamespacesHostNetworkSupport") { insert(.userNamespacesWithHostNetwork) }
  }

  init(requiredBy spec: PodSpec, containers: [Container]) {
    self = []
    if containers.contains(where: { $0.restartPolicyRules.contains { $0.action == "RestartAllContainers" } })
    {
      insert(.restartAllContainers)
    }
    if spec.hostNetwork, spec.hostUsers == false { insert(.userNamespacesWithHostNetwork) }
  }
}
