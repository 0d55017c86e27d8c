internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Tells the tolerations of an unhealthy node that admission has added to a pod from those that its owner has chosen.
struct DefaultTolerations: Sendable {
  /// What the API servers of Tern 0.4.0 gave every pod.
  private static let formerSeconds = 30
  private static let seconds = Int(LivenessTimes.toleration.components.seconds)

  let extendsFormer: Bool

  static func register(_ watches: inout Watches) {
    watches.read(ReplicaSet.self)
    watches.read(ReplicationController.self)
    watches.read(StatefulSet.self)
    watches.read(Job.self)
  }

  /// The pod's tolerations, with upstream's time in place of the former default. Only the exact sequence
  /// that admission would have appended to the template counts as that default.
  func inEffect(for pod: Pod, in cache: Cache) -> [Toleration] {
    guard extendsFormer else { return pod.spec.tolerations }
    let chosen = Self.template(of: pod, in: cache)?.tolerations ?? []
    let appended = [ConditionTaints.notReady, ConditionTaints.unreachable].filter { (key: String) -> Bool in
      let taint = Taint.with { ($0.key, $0.effect) = (key, .noExecute) }
      return !chosen.tolerate(taint)
    }
    var tolerations: [Toleration] = pod.spec.tolerations
    let keys: [String] = tolerations.map { Self.hasFormerShape($0) ? $0.key : "" }
    if let start = keys.indices.first(where: { keys.dropFirst($0).starts(with: appended) }) {
      for offset in appended.indices { tolerations[start + offset].tolerationSeconds = Self.seconds }
    }
    return tolerations
  }

  private static func hasFormerShape(_ toleration: Toleration) -> Bool {
    toleration.tolerationSeconds == formerSeconds && toleration.operator == "Exists"
  }

  /// Whether nobody has said how long the pod stays on an unreachable node: neither its template, nor a webhook, nor a
  /// flag of the API server.
  func apply(to pod: Pod, from template: PodSpec, in cache: Cache) -> Bool {
    let taint = Taint.with { ($0.key, $0.effect) = (ConditionTaints.unreachable, .noExecute) }
    return !template.tolerations.tolerate(taint)
      && NoExecuteTolerations(inEffect(for: pod, in: cache)).duration(under: taint)
        == LivenessTimes.toleration
  }

  /// Nil unless a built-in controller still makes such pods.
  static func template(of pod: Pod, in cache: Cache) -> PodSpec? {
    func owner<Owner: ResourceView>(_ type: Owner.Type) -> Owner? {
      let found = cache.get(type, namespace: pod.namespace, name: pod.controller?.name ?? "")
      return found.flatMap { $0.controls(pod) && !$0.isDeleting ? $0 : nil }
    }
    return switch pod.controller?.kind {
    case "ReplicaSet": owner(ReplicaSet.self)?.spec.template.spec
    case "ReplicationController": owner(ReplicationController.self)?.spec.template?.spec
    case "StatefulSet": owner(StatefulSet.self)?.spec.template.spec
    case "Job": owner(Job.self)?.spec.template.spec
    default: nil
    }
  }
}
