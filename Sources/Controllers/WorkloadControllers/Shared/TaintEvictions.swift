internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Remembers the pods that were created on a node whose NoExecute taint they do not tolerate.
///
/// A template with `nodeName` bypasses the scheduler, so each replacement is evicted too. No failed pod remains from
/// which `PodCreationLimit` could tell.
struct TaintEvictions: Sendable {
  /// Enough for the longest back-off.
  private static let limitPerOwner = 16

  /// The creation times of the pods, by the UID of their controller.
  private var times: [String: [Timestamp]] = [:]

  func failures(of owner: some ResourceView) -> [Timestamp] { times[owner.uid] ?? [] }

  mutating func observe<Owner: ResourceView>(
    _ change: CacheChange, in context: ReconcileContext, template: (Owner) -> PodTemplateSpec
  ) {
    guard let pod = change.old(Pod.self), !pod.isDeleting else { return }
    let new = change.new(Pod.self)
    guard new?.isDeleting ?? true,
      (new ?? pod).status.condition(PodConditionType.disruptionTarget)?.reason == "DeletionByTaintManager",
      let created = pod.metadata.creationTimestamp, let reference = pod.controller,
      let owner = context.cache.get(Owner.self, namespace: pod.namespace, name: reference.name),
      owner.uid == reference.uid, !template(owner).spec.nodeName.isEmpty
    else { return }
    if times[owner.uid] == nil {
      times = times.filter { $0.value.contains { context.now.elapsed(since: $0) < PodCreationLimit.window } }
    }
    times[owner.uid] = Array(failures(of: owner).suffix(Self.limitPerOwner - 1)) + [created]
  }
}
