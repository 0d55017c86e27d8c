internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// One pass over a StatefulSet. It fills the ordinals upwards, then removes the surplus downwards, and then
/// replaces outdated pods downwards. With the OrderedReady policy it ends at the first pod that is not
/// available.
struct StatefulPass {
  /// A template with the name of its ControllerRevision.
  struct Revision {
    var name: String
    var template: PodTemplateSpec
  }

  private typealias Member = (ordinal: Int, pod: Pod)

  private let identity: StatefulIdentity
  private let current: Revision
  private let update: Revision
  private let availability: Availability
  private let isOrdered: Bool
  /// The pods within the set's ordinals, and the others, both ascending.
  private let replicas: [Member]
  private let surplus: [Member]
  private let uptime: Duration
  private(set) var writes: StatefulWrites
  /// The time until the first back-off ends.
  private(set) var wait: Duration?
  /// Whether the creation limit has kept a pod from being created.
  private(set) var isLimited = false

  init(
    _ identity: StatefulIdentity, pods: [Pod], current: Revision, update: Revision,
    in context: ReconcileContext
  ) {
    self.identity = identity
    self.current = current
    self.update = update
    uptime = context.uptime
    availability = Availability(minReadySeconds: identity.set.spec.minReadySeconds, now: context.now)
    isOrdered = identity.set.spec.podManagementPolicy != "Parallel"
    let members: [Member] = pods.compactMap { pod in identity.ordinal(of: pod).map { ($0, pod) } }
      .sorted { $0.ordinal < $1.ordinal }
    replicas = members.filter { identity.ordinals.contains($0.ordinal) }
    surplus = members.filter { !identity.ordinals.contains($0.ordinal) }
    writes = StatefulWrites(identity, cache: context.cache)
  }

  private var strategy: StatefulSetUpdateStrategy { identity.set.spec.updateStrategy }
  private var isRolling: Bool { strategy.type != "OnDelete" }
  /// The lowest ordinal that a rolling update replaces.
  private var partition: Int { identity.ordinals.lowerBound + (strategy.rollingUpdate?.partition ?? 0) }

  mutating func run(honoringMaxUnavailable: Bool, creationLimit: Int, backoff: inout FailureBackoff) {
    // This does not wait for healthy pods, as upstream does. After a scale-down or a Delete policy was taken
    // back, a claim with its former owner would still be deleted with it.
    for (ordinal, pod) in replicas { writes.applyRetention(to: pod, ordinal) }
    guard fillOrdinals(creationLimit: creationLimit, backoff: &backoff), removeSurplus(), isRolling else {
      return
    }
    if honoringMaxUnavailable { replaceOutdatedPods() } else { replaceNextOutdatedPod() }
  }

  /// The status, in which the pods that this pass deletes already count for no revision.
  func status(collisionCount: Int) -> StatefulSetStatus {
    let pods = (replicas + surplus).map(\.pod)
    let deleted = Set(writes.deleted.map(\.uid))
    let revisions = pods.filter { !$0.isDeleting && !deleted.contains($0.uid) }.map(Self.revision)
    let ready = pods.filter { $0.status.phase == .running && $0.isReady }
    var status = identity.set.status
    status.observedGeneration = identity.set.metadata.generation
    status.collisionCount = collisionCount
    status.replicas = pods.count
    status.readyReplicas = ready.count
    status.availableReplicas = ready.count(where: availability.holds)
    status.updateRevision = update.name
    status.updatedReplicas = revisions.count { $0 == update.name }
    let wanted = identity.ordinals.count
    let isComplete =
      isRolling && status.updatedReplicas == wanted && ready.count == wanted && pods.count == wanted
    let currentName = isComplete ? update.name : current.name
    status.currentRevision = currentName
    status.currentReplicas = revisions.count { $0 == currentName }
    return status
  }

  /// Creates the missing pods and deletes the finished ones. Returns whether the pass may go on.
  private mutating func fillOrdinals(creationLimit: Int, backoff: inout FailureBackoff) -> Bool {
    let firstUpdated = firstUpdatedOrdinal
    var existing = replicas[...]
    // Missing pods whose claims block them write nothing, so they have a limit of their own.
    var missing = 0
    let missingLimit = 4 * StatefulWrites.burstLimit / max(1, identity.claimTemplates.count / 8)
    for ordinal in identity.ordinals {
      guard let pod = existing.first?.pod, existing.first?.ordinal == ordinal else {
        guard writes.creationCount < creationLimit else {
          isLimited = true
          return !isOrdered
        }
        let revision = ordinal < firstUpdated ? current : update
        writes.create(
          identity.makePod(ordinal, template: revision.template, revision: revision.name), ordinal)
        missing += 1
        if isOrdered || writes.isFull || writes.isFullOfClaims || missing >= missingLimit { return false }
        continue
      }
      existing.removeFirst()
      if pod.isTerminal {
        if !pod.isDeleting, !writes.isFull {
          if let delay = backoff.wait(on: pod.name, at: uptime) {
            wait = min(wait ?? delay, delay)
          } else {
            writes.delete(pod)
          }
        }
        if isOrdered { return false }
        continue
      }
      if pod.status.phase == .pending, !pod.isDeleting { writes.createMissingClaims(of: pod, ordinal) }
      if isOrdered, !isHealthy(pod), !PlantedControllerBug.statefulSetSkipsOrder.isPlanted { return false }
      if !pod.isDeleting { writes.repair(pod, ordinal) }
    }
    return true
  }

  /// Pods below this ordinal are created from the current revision.
  private var firstUpdatedOrdinal: Int {
    guard isRolling, strategy.rollingUpdate == nil else { return partition }
    // Without a partition, the pods that the update has not reached stay as they are.
    return partition + replicas.count { Self.revision(of: $0.pod) == current.name && !$0.pod.isDeleting }
  }

  /// Deletes the pods outside the ordinals. Returns whether the pass may go on.
  private mutating func removeSurplus() -> Bool {
    for (ordinal, pod) in surplus { writes.applyRetention(to: pod, ordinal) }
    guard isOrdered else {
      for (_, pod) in surplus.reversed() where !pod.isDeleting { writes.delete(pod) }
      return true
    }
    guard let last = surplus.last?.pod else { return true }
    // An unhealthy pod may go only if all below it are healthy.
    if !last.isDeleting, isHealthy(last) || surplus.dropLast().allSatisfy({ isHealthy($0.pod) }) {
      writes.delete(last)
    }
    return false
  }

  /// Deletes the highest outdated pod, once all above it are updated and available.
  private mutating func replaceNextOutdatedPod() {
    var expected = identity.ordinals.upperBound - 1
    for (ordinal, pod) in replicas.reversed() {
      guard ordinal == expected, ordinal >= partition, pod.isActive else { return }
      if Self.revision(of: pod) != update.name { return writes.delete(pod) }
      guard isHealthy(pod) else { return }
      expected -= 1
    }
  }

  /// Deletes as many outdated pods as `maxUnavailable` allows (KEP-961).
  private mutating func replaceOutdatedPods() {
    let wanted = identity.ordinals.count
    let limit = max(1, strategy.rollingUpdate?.maxUnavailable?.scaled(to: wanted, roundingUp: false) ?? 1)
    let unavailable = wanted - replicas.count { isHealthy($0.pod) }
    let partition = partition
    let outdated = replicas.reversed().filter {
      $0.ordinal >= partition && $0.pod.isActive && Self.revision(of: $0.pod) != update.name
    }
    for (_, pod) in outdated.prefix(max(0, limit - unavailable)) { writes.delete(pod) }
  }

  private func isHealthy(_ pod: Pod) -> Bool {
    !pod.isDeleting && pod.status.phase == .running && availability.holds(for: pod)
  }

  static func revision(of pod: Pod) -> String { pod.labels[RevisionHistory.podLabel] ?? "" }
}
