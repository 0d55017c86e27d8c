internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Keeps one pod, with its claims, for each ordinal of a StatefulSet. A pod's name is its ordinal, so the API
/// server itself rules out a second one.
struct StatefulSetController: Reconciler {
  private static let hashLabel = "controller.kubernetes.io/hash"

  let name = "statefulset-controller"
  private let honorsMaxUnavailable: Bool
  private var backoffs: [ObjectKey: FailureBackoff] = [:]
  private var evictions = TaintEvictions()

  init(honorsMaxUnavailable: Bool = false) { self.honorsMaxUnavailable = honorsMaxUnavailable }

  func register(_ watches: inout Watches) {
    watches.reconcile(StatefulSet.self)
    watches.owns(Pod.self, ownedBy: StatefulSet.self)
    watches.owns(ControllerRevision.self, ownedBy: StatefulSet.self)
    watches.observe(Pod.self)
    watches.adopts(Pod.self, for: StatefulSet.self) { LabelSelector(ofWorkload: $0.spec.selector) }
    watches.adopts(ControllerRevision.self, for: StatefulSet.self) {
      LabelSelector(ofWorkload: $0.spec.selector)
    }
    watches.watch(PersistentVolumeClaim.self) { old, new, cache in
      guard let claim = new ?? old, let base = StatefulIdentity.split(claim.name)?.base else { return [] }
      if let old, let new, old.metadata.ownerReferences == new.metadata.ownerReferences { return [] }
      // The name is TEMPLATE-SET-ORDINAL, and both parts may hold dashes.
      let keys = base.indices.filter { base[$0] == "-" }
        .map { ObjectKey(namespace: claim.namespace, name: String(base[$0...].dropFirst())) }
      return keys.filter { cache.get(StatefulSet.self, $0) != nil }
    }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    evictions.observe(change, in: context) { (owner: StatefulSet) in owner.spec.template }
    return []
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Adoption> {
    var plan = ReconcilePlan<Adoption>()
    let cache = context.cache
    guard let set = cache.get(StatefulSet.self, key),
      let selector = LabelSelector(ofWorkload: set.spec.selector)
    else {
      backoffs[key] = nil
      return plan
    }
    let identity = StatefulIdentity(set)
    // A revision that the selector misses is ignored, not released.
    let candidates = cache.claimCandidates(ControllerRevision.self, for: set).filter {
      selector.matches($0.labels)
    }
    let revisions = Claim(by: set, among: candidates) { _ in true }
    if let plan = revisions.plan(resumingAt: { $0 }) { return plan }
    let claim = Claim(by: set, among: cache.claimCandidates(Pod.self, for: set)) {
      identity.ordinal(of: $0) != nil && selector.matches($0.labels)
    }
    if let plan = claim.plan(resumingAt: { $0 }) { return plan }

    // With an unchanged spec the recorded revision stands, even if a newer API server adds defaults to the
    // template.
    let isObserved = set.status.observedGeneration == set.metadata.generation
    let history = RevisionHistory(
      of: set, template: set.spec.template, revisions: revisions.owned, hashLabel: Self.hashLabel,
      collisionCount: set.status.collisionCount ?? 0, known: isObserved ? set.status.updateRevision : nil,
      cache: cache)
    let update = StatefulPass.Revision(name: history.latest.name, template: set.spec.template)
    let current = Self.currentRevision(of: set, in: history) ?? update
    var pass = StatefulPass(identity, pods: claim.owned, current: current, update: update, in: context)
    if !set.isDeleting {
      if let write = history.write { plan.send(write) }
      var backoff = FailureBackoff(
        for: set, maximum: .seconds(300), continuing: backoffs[key], at: context.uptime)
      let limit = PodCreationLimit(
        active: claim.owned.filter(\.isActive), failures: evictions.failures(of: set), now: context.now)
      pass.run(honoringMaxUnavailable: honorsMaxUnavailable, creationLimit: limit.count, backoff: &backoff)
      backoffs[key] = backoff.isEmpty ? nil : backoff
      if let wait = pass.wait { plan.requeue(after: wait) }
      if pass.isLimited { limit.report(for: set, in: &plan) }
      pass.writes.add(to: &plan)
      plan.send(all: Self.trimming(history, of: set, pods: claim.owned), despiteFailures: true)
    }
    let status = pass.status(collisionCount: history.collisionCount)
    if status != set.status {
      plan.finally(.updateStatus(set.with { $0.status = status }), ignoring: { $0.isNotFound })
    }
    let availability = Availability(minReadySeconds: set.spec.minReadySeconds, now: context.now)
    if let delay = availability.nextChange(among: claim.owned) { plan.requeue(after: delay) }
    return plan
  }

  func resume(
    _ key: ObjectKey, at adoption: Adoption, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Adoption> {
    adoption.plan(after: responses)
  }

  /// The revision that the running update replaces, if there is one.
  private static func currentRevision(of set: StatefulSet, in history: RevisionHistory) -> StatefulPass
    .Revision?
  {
    let name = set.status.currentRevision
    return history.others.first { $0.name == name }.flatMap(RevisionData.template).map {
      StatefulPass.Revision(name: name, template: $0)
    }
  }

  /// Deletes the oldest of the revisions that nothing uses, beyond the history limit.
  private static func trimming(_ history: RevisionHistory, of set: StatefulSet, pods: [Pod]) -> [APIRequest] {
    let limit = set.spec.revisionHistoryLimit ?? 10
    guard limit >= 0, history.others.count > limit else { return [] }
    let used = Set(pods.map(StatefulPass.revision) + [set.status.currentRevision])
    return history.others.filter { !used.contains($0.name) }.dropLast(limit).map {
      .delete($0, ifUnchanged: true)
    }
  }
}
