internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Keeps one pod of a DaemonSet on each node that suits its template. The scheduler binds them.
struct DaemonSetController: Reconciler {
  /// The most pods that one pass creates, and the most that it deletes.
  static let burstLimit = 250

  let name = "daemonset-controller"
  let serviceAccount = "daemon-set-controller"

  private var backoffs: [ObjectKey: FailureBackoff] = [:]

  func register(_ watches: inout Watches) {
    watches.reconcile(DaemonSet.self)
    watches.owns(Pod.self, ownedBy: DaemonSet.self)
    watches.adopts(Pod.self, for: DaemonSet.self) { LabelSelector(ofWorkload: $0.spec.selector) }
    watches.adopts(ControllerRevision.self, for: DaemonSet.self) {
      LabelSelector(ofWorkload: $0.spec.selector)
    }
    // A new revision queues nothing. The conformance test of revisions adds a duplicate and expects to see
    // it.
    watches.watch(ControllerRevision.self) { old, new, _ in
      guard let old else { return [] }
      return [old.controller, new?.controller].compactMap { $0 }.filter { $0.kind == "DaemonSet" }
        .map { ObjectKey(namespace: old.namespace, name: $0.name) }
    }
    watches.watch(Node.self) { old, new, cache in
      guard let old, let new else { return cache.keys(DaemonSet.self) }
      if old.labels == new.labels, old.spec.taints == new.spec.taints { return [] }
      return cache.list(DaemonSet.self).filter {
        let template = DaemonTemplate($0)
        return template.fit(on: old) != template.fit(on: new)
      }.map(\.key)
    }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Adoption> {
    var plan = ReconcilePlan<Adoption>()
    let cache = context.cache
    guard let set = cache.get(DaemonSet.self, key), !set.isDeleting,
      let selector = LabelSelector(ofWorkload: set.spec.selector)
    else {
      backoffs[key] = nil
      return plan
    }
    let revisions = Claim(by: set, among: cache.claimCandidates(ControllerRevision.self, for: set)) {
      selector.matches($0.labels)
    }
    if let plan = revisions.plan(resumingAt: { $0 }) { return plan }
    let claim = Claim(by: set, among: cache.claimCandidates(Pod.self, for: set)) {
      selector.matches($0.labels)
    }
    if let plan = claim.plan(resumingAt: { $0 }) { return plan }

    let history = RevisionHistory(
      of: set, template: set.spec.template, revisions: revisions.owned, hashLabel: RevisionHistory.podLabel,
      collisionCount: set.status.collisionCount ?? 0, cache: cache)
    if !history.duplicates.isEmpty { return Self.merging(history, pods: claim.owned) }
    if let write = history.write { plan.send(write) }

    let layout = DaemonLayout(
      set, pods: claim.owned, nodes: cache.list(Node.self), hash: Self.hash(of: history.latest),
      now: context.now)
    place(set, layout, in: &plan, context)
    plan.send(all: Self.trimming(history, of: set, pods: claim.owned), despiteFailures: true)
    var status = layout.status(of: set)
    if history.collisionCount != 0 { status.collisionCount = history.collisionCount }
    if status != set.status {
      plan.finally(.updateStatus(set.with { $0.status = status }), ignoring: { $0.isNotFound })
    }
    if let delay = layout.availability.nextChange(among: claim.owned) { plan.requeue(after: delay) }
    return plan
  }

  func resume(
    _ key: ObjectKey, at adoption: Adoption, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Adoption> {
    adoption.plan(after: responses)
  }

  /// Plans the creations and deletions of pods.
  private mutating func place(
    _ set: DaemonSet, _ layout: DaemonLayout, in plan: inout ReconcilePlan<Adoption>,
    _ context: ReconcileContext
  ) {
    var backoff = FailureBackoff(
      for: set, maximum: .seconds(900), continuing: backoffs[set.key], at: context.uptime)
    var pass = DaemonPass(set, layout: layout)
    pass.run(backoff: &backoff, uptime: context.uptime)
    backoffs[set.key] = backoff.isEmpty ? nil : backoff

    var names = PodNames(for: set)
    let creations: [PlannedRequest] = pass.nodesToFill.prefix(Self.burstLimit).map { node in
      var pod = layout.template.makePod(on: node, hash: layout.hash)
      pod.metadata.name = names.next(slot: node, in: context.cache)
      return .create(pod, for: set)
    }
    let deletions: [PlannedRequest] = pass.podsToDelete.prefix(Self.burstLimit).map { .delete($0, for: set) }
    // The first creation goes with the deletions, so that neither kind can block the other by failing.
    plan.send(all: deletions + creations.prefix(1), despiteFailures: true)
    plan.send(all: Array(creations.dropFirst()))
    for event in pass.events { plan.event(event) }
    if let wait = pass.wait { plan.requeue(after: wait) }
  }

  private static func hash(of revision: ControllerRevision) -> String {
    revision.labels[RevisionHistory.podLabel] ?? revision.name
  }

  /// Moves the pods of duplicate revisions to the latest one, and then deletes the duplicates.
  private static func merging(_ history: RevisionHistory, pods: [Pod]) -> ReconcilePlan<Adoption> {
    let kept = hash(of: history.latest)
    let dropped = Set(history.duplicates.map(hash)).subtracting([kept])
    var patch: JSONValue = [:]
    patch.set("metadata", "labels", RevisionHistory.podLabel, to: .string(kept))
    let moved = pods.filter { $0.labels[RevisionHistory.podLabel].map(dropped.contains) ?? false }
    var plan = ReconcilePlan<Adoption>()
    plan.send(all: moved.map { APIRequest.patch($0, .merge, patch) })
    plan.send(all: history.duplicates.map { APIRequest.delete($0) })
    return plan
  }

  /// Deletes the oldest revisions beyond the history limit, except those that pods still have.
  private static func trimming(_ history: RevisionHistory, of set: DaemonSet, pods: [Pod]) -> [APIRequest] {
    let excess = history.others.count - max(0, set.spec.revisionHistoryLimit ?? 10)
    guard excess > 0 else { return [] }
    let used = Set(pods.compactMap { $0.labels[RevisionHistory.podLabel] })
    return history.others.filter { !used.contains(hash(of: $0)) }.prefix(excess).map {
      .delete($0, ifUnchanged: true)
    }
  }
}
